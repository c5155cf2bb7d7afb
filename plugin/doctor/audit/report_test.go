package audit

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/plugin/view"
)

func TestSavingAnImageOverwritesNoFile(t *testing.T) {
	t.Parallel()
	eks := &corev1.Node{Spec: corev1.NodeSpec{ProviderID: "aws://i-1"}}
	onCRIO, _ := saveCommands("cri-o://1.34", nil, "a/b:1")
	onEKS, _ := saveCommands("", eks, "a/b:1")
	export, otherwise := saveCommands("", nil, "a/b:1")
	if !strings.HasPrefix(otherwise, "mkdir saved-a-b-1-files && ") || !strings.Contains(otherwise, "images mount") {
		t.Errorf("a node that discards layers gets no command that works after the export has failed: %s", otherwise)
	}
	for _, command := range []string{onCRIO, onEKS, export} {
		if !strings.HasPrefix(command, "mkdir saved-a-b-1 && ") || !strings.Contains(command, " saved-a-b-1/") || strings.Contains(command, "/mnt") {
			t.Errorf("%s does not keep to a new directory", command)
		}
	}
}

func TestALongCommandIsPrintedWhole(t *testing.T) {
	t.Parallel()
	command, _ := saveCommands("", nil, "docker.io/"+strings.Repeat("a", 200))
	var page strings.Builder
	err := view.AuditPage(&page, view.Audit{Images: []view.LostImage{{Nodes: []string{"n1"}, Save: command}}}, view.Style{})
	if err != nil || !strings.Contains(page.String(), command+"\n") {
		t.Errorf("%v: the page lacks %s:\n%s", err, command, page.String())
	}
}
