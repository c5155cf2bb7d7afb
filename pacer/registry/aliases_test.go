package registry

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/pullpace/pace/pacer/core/registries"
)

// An alias shares a quota, and may belong to anybody. Only Docker's own two names, which runtimes also take for docker.io,
// share its credentials.
func TestAnAliasGetsNoCredentials(t *testing.T) {
	t.Parallel()
	for _, p := range registries.All() {
		for _, alias := range p.Aliases {
			if alias == "index.docker.io" || alias == "registry-1.docker.io" {
				continue
			}
			for _, hosts := range [][2]string{{p.Host, alias}, {alias, p.Host}} {
				entry, other := hosts[0], hosts[1]
				secret := fmt.Sprintf(`{"auths": {%q: {"username": "u", "password": "p"}}}`, entry)
				if _, _, err := Credentials([]byte(secret), other); !errors.Is(err, ErrNoCredentials) {
					t.Errorf("the credentials for %s are used for %s: %v", entry, other, err)
				}
				realms, err := realmHosts(entry, nil, nil)
				if err != nil || slices.Contains(realms, withPort(other)) {
					t.Errorf("the credentials for %s may go to %v: %v", entry, realms, err)
				}
			}
		}
	}
}
