package simulation

import (
	"bytes"
	"cmp"
	"time"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/simulate/report"
)

// WriteReport writes the page about a result to a file, to standard output for "-", or nowhere without a name.
func WriteReport(s *cli.Session, file string, result report.Result) error {
	if file == "" {
		return nil
	}
	result.Date = s.Env.Now().In(cmp.Or(s.Env.Location, time.UTC))
	var page bytes.Buffer
	if err := report.HTML(&page, result); err != nil {
		return err
	}
	if file == "-" {
		_, err := page.WriteTo(s.Env.Out)
		return err
	}
	return s.Save(file, page.Bytes())
}
