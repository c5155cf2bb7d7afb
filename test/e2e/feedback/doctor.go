//go:build linux

package feedback

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// plantedFault is a fault that now exists on its stage.
type plantedFault struct {
	fault
	*stage.Stage
	host string
}

// doctorFindsFaults lets doctor look at a healthy cluster, and then at the same cluster with many
// faults at once. It must find nothing first and then every fault, and must not ask any registry.
func doctorFindsFaults(ctx context.Context, s *scene, r *suite.Report) error {
	if err := s.Deploy(ctx, "well", stage.Nodes); err != nil {
		return err
	}
	if err := s.Await(ctx, "well"); err != nil {
		return err
	}
	began := time.Now()
	if err := stage.Poll(ctx, "a healthy cluster to be called so", func(ctx context.Context) (bool, string, error) {
		d, err := runDoctor(ctx, s, 0)
		return d.Verdict == doctor.Healthy, fmt.Sprintf("%s: %v", d.Summary, d.Names()), err
	}); err != nil {
		return err
	}
	list, end, err := plantAll(ctx, s)
	defer end()
	if err != nil {
		return err
	}
	var d view.Diagnosis
	err = stage.Poll(ctx, "each of the faults to be found", func(ctx context.Context) (bool, string, error) {
		var err error
		if d, err = runDoctor(ctx, s, 3); err != nil {
			return false, "", err
		}
		missing := notFound(d, list)
		return len(missing) == 0, fmt.Sprintf("not found: %v", missing), nil
	})
	r.Note("faults", len(list))
	r.Note("findings", len(d.Findings))
	if err == nil {
		err = checkEachAlone(ctx, s, list)
	}
	return errors.Join(err, checkNobodyElseAsked(s, list, began))
}

// plantAll causes every fault and starts pods on every node that meet it. end undoes all.
func plantAll(ctx context.Context, s *scene) (list []plantedFault, undo func(), err error) {
	var ends []func()
	undo = func() {
		for _, f := range ends {
			f()
		}
	}
	for _, f := range faults() {
		st, err := s.New(ctx, s.Name+"-"+f.name, f.options)
		if err != nil {
			return list, undo, err
		}
		image, lift, err := f.plant(ctx, st)
		if err != nil {
			return list, undo, fmt.Errorf("planting %s: %w", f.name, err)
		}
		ends = append(ends, lift)
		d, err := st.Deployment(ctx, "app", stage.Nodes)
		if err != nil {
			return list, undo, err
		}
		host := st.Host.Name()
		if image != "" {
			d.Spec.Template.Spec.Containers[0].Image = image
			host, _, _ = strings.Cut(image, "/")
		}
		if err := s.Create(ctx, d); err != nil {
			return list, undo, err
		}
		list = append(list, plantedFault{f, st, host})
	}
	return list, undo, nil
}

// runDoctor runs doctor, which must end with that code, and returns its diagnosis.
func runDoctor(ctx context.Context, s *scene, code int, args ...string) (d view.Diagnosis, err error) {
	out := s.Kubectl(ctx, append([]string{"pace", "doctor", "-o", "json"}, args...)...)
	if err := json.Unmarshal([]byte(out.Stdout), &d); err != nil {
		return d, fmt.Errorf("reading what doctor says: %w: %s", err, out)
	}
	if out.Code != code {
		return d, fmt.Errorf("doctor ends with %d, want %d: %s", out.Code, code, d.Summary)
	}
	return d, nil
}

// notFound returns the faults that the diagnosis lacks or describes wrongly.
func notFound(d view.Diagnosis, list []plantedFault) (names []string) {
	for _, p := range list {
		if !slices.ContainsFunc(d.Findings, func(f view.Finding) bool { return p.explains(f) }) {
			names = append(names, p.name)
		}
	}
	return names
}

// explains reports whether the finding describes this fault.
func (p plantedFault) explains(f view.Finding) bool {
	here := f.Registry == p.host || slices.ContainsFunc(f.Objects, func(o string) bool { return strings.HasPrefix(o, p.Stage.Name+"/") })
	sameKind := f.Check == p.check && f.Class == p.class && f.Limiter == p.limiter
	return here && sameKind
}

// checkEachAlone runs doctor for each workload alone. It must find the fault of that workload and
// no other.
func checkEachAlone(ctx context.Context, s *scene, list []plantedFault) (err error) {
	for _, p := range list {
		d, also := runDoctor(ctx, s, 3, "deploy/app", "-n", p.Stage.Name)
		if also != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", p.name, also))
			continue
		}
		limited := p.check == doctor.CheckThrottled
		wrongVerdict := p.class != "" && limited != (d.Verdict == doctor.RateLimited)
		if len(notFound(d, []plantedFault{p})) > 0 || wrongVerdict {
			err = errors.Join(err, fmt.Errorf("%s alone: %s (%s): %v", p.name, d.Verdict, d.Summary, d.Names()))
		}
		for _, f := range d.Findings {
			if f.Class != "" && f.Registry != p.host {
				err = errors.Join(err, fmt.Errorf("%s alone: finds %s of %s, which is another's", p.name, f.Check, f.Registry))
			}
		}
	}
	if _, also := runDoctor(ctx, s, 0, "deploy/well", "-n", s.Name); also != nil {
		err = errors.Join(err, fmt.Errorf("a workload that is well: %w", also))
	}
	return err
}

// checkNobodyElseAsked returns an error if anybody but a node asked a registry that has no PullBudget. Only doctor could have done it.
func checkNobodyElseAsked(s *scene, list []plantedFault, from time.Time) error {
	hosts := []string{s.Host.Name()}
	for _, p := range list {
		if p.options.NoBudget {
			hosts = append(hosts, p.Host.Name())
		}
	}
	for _, host := range hosts {
		asked := s.Registry.Log().Entries(registry.Filter{Host: host, NotBefore: from, Where: func(e registry.Entry) bool {
			return !strings.Contains(e.UserAgent, stage.Runtime)
		}})
		if len(asked) > 0 {
			return fmt.Errorf("%d requests to %s are not of a node; the first: %+v", len(asked), host, asked[0])
		}
	}
	return nil
}
