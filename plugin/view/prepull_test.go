package view

import (
	"errors"
	"strings"
	"testing"
)

func TestOneNodeIsSingular(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	lacks, has := PrePull{Nodes: 1, State: Progressing}, PrePull{Nodes: 1, Ready: 1, State: Done}
	err := errors.Join(PrePullPlan(&out, lacks, Style{}), PrePullPlan(&out, has, Style{}), PrePullPage(&out, lacks, Style{}), PrePullPage(&out, has, Style{}),
		PrePullPage(&out, PrePull{Nodes: 2, Pulling: 1, Waiting: 1}, Style{}))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"1 of 1 node lacks the", "The node has the images. A", "0 of 1 node has the", "The node has the images, after",
		"1 is pulling, 1 is waiting"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("does not say %q:\n%s", want, &out)
		}
	}
}
