package cli

import (
	"cmp"
	"fmt"

	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// WarnOfSkew warns if controller and plugin are too many versions apart. Commands that only read go on.
func (s *Session) WarnOfSkew(c view.Controller) {
	if err := cluster.Compatible(s.Env.Version, c); err != nil {
		s.Notef("warning: %v", err)
	}
}

// RefuseSkew is WarnOfSkew as an error, for commands that write what the controller must understand.
func (s *Session) RefuseSkew(c view.Controller) error {
	if err := cluster.Compatible(s.Env.Version, c); err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	return nil
}

// CheckController returns an error unless the controller works and understands what the plugin writes.
func (s *Session) CheckController(c view.Controller) error {
	return cmp.Or(s.RefuseSkew(c), cluster.Working(c, s.Env.Now(), s.Program()))
}
