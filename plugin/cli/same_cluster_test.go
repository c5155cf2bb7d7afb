package cli

import (
	"testing"
)

func TestClusterFlagsStandWhereProgramsAcceptThem(t *testing.T) {
	t.Parallel()
	s := NewSession(Env{Args: []string{"pace"}})
	*s.Flags.Context = "a b"
	for text, want := range map[string]string{
		"run `pace status`":                 "run `pace status '--context=a b'`",
		"kubectl pace expedite pod/a":       "kubectl pace expedite '--context=a b' pod/a",
		"kubectl argo rollouts promote web": "kubectl argo rollouts promote '--context=a b' web",
		"helm install spegel":               "helm install '--kube-context=a b' spegel",
		"kubectl krew upgrade pace":         "kubectl krew upgrade pace",
		"the namespace status":              "the namespace status",
	} {
		if got := s.InSameCluster(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
