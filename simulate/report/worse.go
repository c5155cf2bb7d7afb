package report

import (
	"cmp"
	"fmt"
	"strings"
)

// price says what is worse with a policy than with none, in the file as it is and with each option.
func (r Result) price(name string) string {
	var all []string
	said := false // that workloads are closer together in the file as it is
	for _, p := range r.Policies {
		alone := r.alone(p.Option)
		if p.Name != Named(name, p.Option) || p.Alone || alone == nil {
			continue
		}
		losses := nonEmpty(r.later(p, *alone))
		if closer := p.closer(*alone); !said {
			losses, said = append(losses, closer...), p.Option == "" && len(closer) > 0
		}
		if len(losses) > 0 {
			all = append(all, strings.TrimSuffix("Worse with "+r.displayName(p)+" and "+p.Option, " and ")+": "+strings.Join(losses, "; ")+".")
		}
	}
	return strings.Join(all, " ")
}

// isWorse reports whether a wait is longer than another by more than a twentieth. Half a minute is forgiven.
func isWorse(now, before float64) bool { return now+30 > 1.05*(before+30) }

// later says which pods wait longer than without the policy, by the figure that is worst.
func (r Result) later(p, alone Policy) (text string) {
	worst := 0.0
	compare := func(sentence string, now, before float64) {
		if ratio := (now + 30) / (before + 30); isWorse(now, before) && ratio > worst {
			text, worst = fmt.Sprintf(sentence, Lasting(now))+" instead of "+Lasting(before), ratio
		}
	}
	now, before := p.PodReadySeconds, alone.PodReadySeconds
	compare("one pod in ten waits %s or longer", r.orHorizon(now.P90), r.orHorizon(before.P90))
	compare("a pod waits up to %s", r.orHorizon(now.Max), r.orHorizon(before.Max))
	compare("pods wait %s on average", r.orHorizon(now.Mean), r.orHorizon(before.Mean))
	if p.Option != "" && !p.bringsOnly() { // the first line says it of the file as it is
		compare("the last pod is ready after %s", r.orHorizon(p.MakespanSeconds)-p.BeganSeconds, r.orHorizon(alone.MakespanSeconds)-alone.BeganSeconds)
	}
	return text
}

// closer says how many workloads stand on fewer nodes than without the policy, and whether more pods are restarted.
func (p Policy) closer(alone Policy) (out []string) {
	var restarts, before int64
	var worst, was Workload
	count := 0
	for i, a := range alone.Workloads {
		w := p.Workloads[i]
		restarts, before = restarts+w.Restarts, before+a.Restarts
		if w.MeanFullestNode > 1.05*a.MeanFullestNode || w.CrowdedSeconds > a.CrowdedSeconds+60 {
			if count++; count == 1 || w.MeanFullestNode*was.MeanFullestNode > worst.MeanFullestNode*a.MeanFullestNode {
				worst, was = w, a
			}
		}
	}
	if count > 0 {
		where := " for a while"
		if now, nodes := p.NodesPerWorkload[worst.Name], alone.NodesPerWorkload[worst.Name]; now < nodes {
			where = fmt.Sprintf(", %s on %d instead of %d", worst.Name, now, nodes)
		}
		out = append(out, fmt.Sprintf("%d of %s on fewer nodes", count, countOf(int64(len(p.Workloads)), "workload"))+where)
	}
	if 20*restarts > 21*before {
		out = append(out, fmt.Sprintf("%s instead of %s", countOf(restarts, "restart"), Grouped(before)))
	}
	return out
}

// orHorizon returns a time, or the horizon if it was not reached.
func (r Result) orHorizon(seconds *float64) float64 { return *cmp.Or(seconds, &r.HorizonSeconds) }

// first says when the most urgent workloads are complete, if others are less urgent.
func (r Result) first(p Policy, alone *Policy) string {
	least, top := 0, 1000
	for _, w := range p.Workloads {
		least, top = max(least, w.Urgency), min(top, w.Urgency)
	}
	names, ready, before := "", 0.0, 0.0
	for i, w := range p.Workloads {
		if w.Urgency == top && top < least && w.Restarts == 0 {
			names, ready = names+", "+w.Name, max(ready, r.orHorizon(w.ReadySeconds))
			if alone != nil {
				before = max(before, r.orHorizon(alone.Workloads[i].ReadySeconds))
			}
		}
	}
	switch {
	case ready == 0 || len(names) > 100:
		return ""
	case alone == nil || asSoon(ready, before):
		return fmt.Sprintf("Ready after %s: %s. ", p.after(ready), names[2:])
	}
	return fmt.Sprintf("Ready after %s, without after %s: %s. ", p.after(ready), alone.after(before), names[2:])
}
