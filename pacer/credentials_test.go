package pacer

import (
	"errors"
	"strings"
	"testing"
)

func TestLogsHaveNoCredentials(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	err := errors.New(`Get "https://blobs.test/layer?sig=madeup": EOF`)
	newLogger(&out, 0).Error(err, "probe failed", "images", []string{"bot:madeup@ghcr.io/acme/api"})
	if got := out.String(); strings.Contains(got, "madeup") || !strings.Contains(got, "blobs.test/layer") {
		t.Errorf("got %s, want the URL without credentials", got)
	}
}

func TestHelpDoesNotShowTheProxy(t *testing.T) {
	const proxy = "http://bot:madeup@proxy.test"
	t.Setenv("HTTPS_PROXY", proxy)
	for command, flag := range map[string]string{"controller": "probe-proxy", "probe": "proxy"} {
		cmd, _, err := newRoot(environment{}).Find([]string{command})
		if err != nil {
			t.Fatal(err)
		}
		if help := cmd.UsageString(); strings.Contains(help, "madeup") {
			t.Errorf("the help of %s has the password:\n%s", command, help)
		}
		if got := cmd.Flag(flag).Value.String(); got != proxy {
			t.Errorf("--%s is %q, want the value of HTTPS_PROXY", flag, got)
		}
	}
}
