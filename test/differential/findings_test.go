package differential

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/pullpace/pace/simulate/model"
)

// findings is the result of one run.
type findings struct {
	world       *model.World
	differences []difference
	faults      []string
	faulty      map[string]bool // fields with a fault: one example of each is enough
	// met counts the accepted differences and the situations that occurred, by name.
	met map[string]int
}

func newFindings(accepted []difference) *findings {
	return &findings{differences: accepted, faulty: map[string]bool{}, met: map[string]int{}}
}

func (f *findings) fail(format string, args ...any) {
	f.faults = append(f.faults, fmt.Sprintf("at %s: ", f.world.Now())+fmt.Sprintf(format, args...))
}

// judge returns the accepted difference that explains a mismatch. If there is none, it notes a fault.
func (f *findings) judge(m mismatch, c *cluster) difference {
	for _, d := range f.differences {
		if slices.Contains(d.fields, m.field) && (d.when == nil || d.when(m, c)) {
			f.met[d.name]++
			return d
		}
	}
	if !f.faulty[m.field] {
		f.faulty[m.field] = true
		f.fail("%s of %s is %s in the simulator and %s in the controller", m.field, m.subject, describe(m.simulated), describe(m.tracked))
	}
	return difference{}
}

func describe(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Sprintf("%+v", value)
	}
	return string(text)
}
