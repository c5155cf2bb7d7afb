package ruleset

import (
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// The API server accepts any text as the name of a pull secret, and an administrator pastes this command.
func TestTheNameOfAPullSecretIsQuotedInTheCommand(t *testing.T) {
	t.Parallel()
	uses := map[string]*RegistryUse{"docker.io": {Pods: 1, Secrets: map[string]int{"a;b": 1}}}
	_, notes := Propose(uses, Known{})
	if !slices.ContainsFunc(notes, func(note string) bool { return strings.Contains(note, "docker-registry 'a;b' -n ") }) {
		t.Errorf("the notes are %q", notes)
	}
}

// With another identity, Pace would take the answer to its own anonymous probe for what nodes are told.
func TestNodesHaveCredentialsForACRInEachCloud(t *testing.T) {
	t.Parallel()
	for host, want := range map[string]bool{
		"acme.azurecr.io":         true,
		"acme.azurecr.cn":         true,
		"acme.azurecr.de":         true,
		"acme.azurecr.us":         true,
		"acme.azurecr.us.example": false,
	} {
		proposals, _ := Propose(map[string]*RegistryUse{host: {Pods: 1}}, Known{})
		if identity := proposals[0].Budget.Spec.Identity; (identity == v1alpha1.NodeCredentials) != want {
			t.Errorf("%s gets the identity %q", host, identity)
		}
	}
}
