package registry

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/core"
)

// ErrNoCredentials says that a dockerconfigjson has no entry for a host.
var ErrNoCredentials = errors.New("no entry for the registry")

type dockerAuth struct {
	Username      string `json:"username"`
	Password      string `json:"password"`
	Auth          string `json:"auth"` // base64 of username:password
	IdentityToken string `json:"identitytoken"`
	RegistryToken string `json:"registrytoken"`
}

// Credentials returns the login for a host, from the content of a Secret of type kubernetes.io/dockerconfigjson. The
// host is as in image references. If there is no entry for it, the error is ErrNoCredentials.
//
// Entries may be URLs, and all names of Docker Hub count as one. An entry for a path is not used. Neither is one with
// a wildcard such as *.azurecr.io, although a kubelet would use it: anybody may have a registry below such a domain.
// No error repeats any of the content.
func Credentials(dockerconfigjson []byte, host string) (user, password string, err error) {
	if limit := 1 << 20; len(dockerconfigjson) > limit { // no Secret can be larger
		return "", "", fmt.Errorf("reading dockerconfigjson: it is larger than %d bytes", limit)
	}
	var file struct {
		Auths map[string]json.RawMessage `json:"auths"`
	}
	if err := json.Unmarshal(dockerconfigjson, &file); err != nil {
		return "", "", errors.New(`reading dockerconfigjson: it is not JSON of the form {"auths": {"host": {...}}}`)
	}
	wanted, keys := authHost(host), slices.Sorted(maps.Keys(file.Auths)) // if there are several entries, the first in order counts
	i := slices.IndexFunc(keys, func(key string) bool { return wanted != "" && authHost(key) == wanted })
	if i < 0 {
		return "", "", fmt.Errorf("reading dockerconfigjson: %w %s; it must name the host itself", ErrNoCredentials, printable(host))
	}
	var a dockerAuth
	if err := json.Unmarshal(file.Auths[keys[i]], &a); err != nil {
		return "", "", fmt.Errorf("reading dockerconfigjson: the entry for %s is malformed", printable(host))
	}
	user, password, err = a.login()
	if err != nil {
		return "", "", fmt.Errorf("reading dockerconfigjson: the entry for %s %w", printable(host), err)
	}
	return user, password, nil
}

// authHost returns the host that the key of an entry stands for, or "" if it stands for a path on a host.
func authHost(key string) string {
	key = strings.ToLower(strings.TrimSpace(key))
	key = strings.TrimPrefix(strings.TrimPrefix(key, "https://"), "http://")
	host, rest, _ := strings.Cut(key, "/")
	switch strings.Trim(rest, "/") {
	case "", "v1", "v2":
	default:
		return ""
	}
	return core.RegistryHost(strings.TrimSuffix(host, ":443"))
}

// login returns the user and password of an entry. Its errors complete "the entry for HOST ...".
func (a dockerAuth) login() (user, password string, err error) {
	user, password = a.Username, a.Password
	if a.Auth != "" {
		plain, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(strings.TrimSpace(a.Auth), "="))
		if err != nil {
			return "", "", errors.New("has an auth field that is not base64")
		}
		var ok bool
		if user, password, ok = strings.Cut(string(plain), ":"); !ok {
			return "", "", errors.New("has an auth field that is not username:password")
		}
		password = strings.TrimRight(password, "\x00")
	}
	switch incomplete := user == "" || password == ""; {
	case incomplete && (a.IdentityToken != "" || a.RegistryToken != ""):
		return "", "", errors.New("contains only a token: provide a username and a password or access token")
	case incomplete:
		return "", "", errors.New("has no username and password")
	case hasControl(user) || hasControl(password) || strings.Contains(user, ":"):
		return "", "", errors.New("has a username or password that cannot be sent: it contains control characters or a colon")
	}
	return user, password, nil
}
