package importer

import (
	"fmt"
	"sync"
)

// renderingProgress says which kustomization or chart is being rendered. Their number is not known in advance, because each may
// deploy others.
type renderingProgress struct {
	mu      sync.Mutex
	current string
	begun   int
}

func (p *renderingProgress) begin(name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.current = name
	p.begun++
}

func (p *renderingProgress) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.current = ""
}

func (p *renderingProgress) describe() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.current == "" {
		return "reading the manifests"
	}
	return fmt.Sprintf("rendering %s (%d done)", p.current, p.begun-1)
}
