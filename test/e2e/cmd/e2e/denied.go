//go:build linux

package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/threats"
)

// checkNothingDenied returns an error if one of Pace's admission policies denied a write of Pace itself. Pace works around many
// refusals, so no case may have noticed.
func checkNothingDenied(lab *stage.Lab, setup stage.Setup) error {
	entries, err := lab.Audit()
	if err != nil {
		return err
	}
	writes, denied := writesOfPace(entries)
	switch {
	case writes == 0 && !setup.WithoutPace: // a case on the chart may end before the controller has started
		return fmt.Errorf("none of %d entries of the audit log is a write of Pace", len(entries))
	case len(denied) > 0:
		return fmt.Errorf("the admission policies denied these writes of Pace:\n%s", strings.Join(denied, "\n"))
	}
	return nil
}

// writesOfPace counts the writes of Pace's service accounts, and describes those that its policies denied. If a case
// impersonates an account, the log names the administrator.
func writesOfPace(entries []cluster.AuditEntry) (writes int, denied []string) {
	for _, e := range entries {
		if !strings.HasPrefix(e.User.Username, "system:serviceaccount:pullpace-system:") {
			continue
		}
		writes++
		isMutated := strings.HasPrefix(cmp.Or(e.Object.Namespace, e.Object.Name), stage.Mutated)
		isEcho := strings.Contains(e.Response.Message, "pace-admitted|") // this denial is the answer that Pace asked for
		if threats.DeniedByPace(e.Response.Message) && !isMutated && !isEcho {
			denied = append(denied, fmt.Sprintf("%s: %s in %q: %s", e.User.Username, e.Verb, e.Object.Namespace, e.Response.Message))
		}
	}
	slices.Sort(denied)
	return writes, slices.Compact(denied)
}
