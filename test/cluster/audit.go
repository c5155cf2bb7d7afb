//go:build linux

package cluster

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"slices"
	"sync"
	"time"
)

// AuditEntry is a write that the API server has logged.
type AuditEntry struct {
	Verb string `json:"verb"`
	User struct {
		Username string `json:"username"`
	} `json:"user"`
	Object struct {
		Resource    string `json:"resource"`
		Subresource string `json:"subresource"`
		Namespace   string `json:"namespace"`
		Name        string `json:"name"`
	} `json:"objectRef"`
	Response struct {
		Code int `json:"code"`
		// Message says why a write failed.
		Message string `json:"message"`
	} `json:"responseStatus"`
	ReceivedAt time.Time `json:"requestReceivedTimestamp"`
	AnsweredAt time.Time `json:"stageTimestamp"`
	// Annotations were added by admission. Their keys begin with the webhook's name.
	Annotations map[string]string `json:"annotations"`
}

// Audit returns the writes that the API server has logged, oldest first.
func (c *site) Audit() ([]AuditEntry, error) {
	if err := c.checkControl(); err != nil {
		return nil, err
	}
	file, err := os.Open(c.path("audit.log"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading the audit log: %w", err)
	}
	defer file.Close()
	return c.audit.readOn(file)
}

// auditLog keeps the entries that were read so far, because tests poll a log of many megabytes.
type auditLog struct {
	mu      sync.Mutex
	offset  int64
	entries []AuditEntry
}

// readOn reads the lines that were completed since the last call, and returns all entries.
func (l *auditLog) readOn(file io.ReaderAt) ([]AuditEntry, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	text, err := io.ReadAll(io.NewSectionReader(file, l.offset, math.MaxInt64))
	if err != nil {
		return nil, fmt.Errorf("reading the audit log: %w", err)
	}
	for line := range bytes.Lines(text) {
		if !bytes.HasSuffix(line, []byte("\n")) {
			break // the server is still writing it
		}
		var e AuditEntry
		if err := json.Unmarshal(line, &e); err != nil {
			return nil, fmt.Errorf("reading the audit log: %w", err)
		}
		l.entries = append(l.entries, e)
		l.offset += int64(len(line))
	}
	return slices.Clone(l.entries), nil
}
