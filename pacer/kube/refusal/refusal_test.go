package refusal

import (
	"context"
	"errors"
	"fmt"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestRejectionsAreToldFromFaults(t *testing.T) {
	t.Parallel()
	pods := schema.GroupResource{Resource: "pods"}
	denial := func(code int32) error {
		return &apierrors.StatusError{ErrStatus: metav1.Status{Code: code, Message: `admission webhook "policy.example.com" denied the request: no`}}
	}
	for name, tc := range map[string]struct {
		err  error
		want bool
	}{
		"no error":                  {nil, false},
		"a timeout":                 {context.DeadlineExceeded, false},
		"a conflict":                {apierrors.NewConflict(pods, "web", errors.New("changed")), false},
		"etcd is down":              {apierrors.NewInternalError(errors.New("etcdserver: no leader")), false},
		"forbidden, wrapped":        {fmt.Errorf("releasing: %w", apierrors.NewForbidden(pods, "web", errors.New("no"))), true},
		"a webhook denies with 409": {denial(409), true},
		"a webhook denies with 500": {denial(500), true},
		"a webhook fails closed":    {apierrors.NewInternalError(errors.New(`failed calling webhook "policy.example.com": EOF`)), true},
	} {
		if got := Is(tc.err); got != tc.want {
			t.Errorf("%s: %v, want %v", name, got, tc.want)
		}
	}
}

func TestADamagedReportSuspendsNothing(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"", "{", `{"suspended":{"shop":{"since":7}}}`} {
		if got := Parse(text); got.String() != "" {
			t.Errorf("%q is read as %s", text, got)
		}
	}
}
