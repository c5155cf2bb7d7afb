//go:build linux

package stage

import (
	"context"
	"time"

	"github.com/pullpace/pace/test/e2e/suite"
)

// Plan is a suite, and what it needs from its lab.
type Plan struct {
	Cases []suite.Case
	// Helm is set if cases deploy charts.
	Helm bool
	// Machines is the number of nodes. 0 means Nodes.
	Machines int
	// ControllerManagerArgs are added to the arguments of kube-controller-manager.
	ControllerManagerArgs []string
	// Peers makes the nodes serve images to each other.
	Peers bool
	// Ready, if set, starts what the cases need beside Pace, before Pace is installed. What it
	// starts ends with its context.
	Ready func(ctx context.Context) error
	// Installed, if set, changes the installation before the first case.
	Installed func(ctx context.Context) error
	// Flags are added to the install command.
	Flags []string
	// Measures is set if cases measure times. No process then gets priority over others.
	Measures bool
}

// Plain returns the plan of a suite that needs only a lab with Pace.
func Plain(cases func(*Lab) []suite.Case) func(*Lab) Plan {
	return func(l *Lab) Plan { return Plan{Cases: cases(l)} }
}

// Play is what a case does on its stage.
type Play func(ctx context.Context, s *Stage, r *suite.Report) error

// Case returns a case that has its own stage, named after it.
func Case(name string, o Options, p Play, lab func(context.Context) (*Lab, error)) suite.Case {
	return suite.Case{
		Name: name,
		Run: func(ctx context.Context, r *suite.Report) error {
			l, err := lab(ctx)
			if err != nil {
				return err
			}
			if l.favours {
				_ = l.favourControllers(ctx) // an earlier case may have restarted the replicas, or removed them
			}
			s, err := l.New(ctx, r.Called, o)
			if err != nil {
				return err
			}
			err = p(ctx, s, r)
			r.Note("pulls", s.Charges(""))
			r.Note("429", s.Throttled(time.Time{}))
			if err != nil {
				return err // the stage stays for inspection
			}
			return s.Clear(ctx)
		},
		Inspect: func(ctx context.Context, called string, _ error) string {
			l, err := lab(ctx)
			if err != nil {
				return ""
			}
			return l.Evidence(ctx, called) + l.Recorded(ctx, called)
		},
	}
}
