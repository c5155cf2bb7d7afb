package cli

import (
	"cmp"
	"io"
	"regexp"
	"strings"

	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/view"
)

// The subcommands that reach a cluster. They tell a command from prose such as "kubectl and Helm".
const (
	kubectlVerbs = "annotate|apply|cordon|create|delete|describe|edit|get|label|logs|patch|rollout|taint|wait|argo rollouts \\w+"
	pluginVerbs  = "audit|budget|check|cost|doctor|drain|expedite|explain|install|mode (?:shadow|enforce|off)|mode|pause|plan|prepull|resume|rollout|simulate import|status|uninstall|wait"
)

// InSameCluster adds the flags with which the user chose a cluster to each command in a text. Pasted without them, advice about
// one cluster would change the cluster of the current context. It works on finished text, because the controller writes
// commands into statuses and Events too, and does not know the reader's flags.
func (s *Session) InSameCluster(text string) string {
	kubectl, helm := s.clusterFlags()
	if kubectl == "" {
		return text
	}
	// kubectl rejects flags before the name of a plugin, so they follow the subcommand.
	plugin := "(kubectl pace|" + regexp.QuoteMeta(s.Program()) + ") (" + pluginVerbs + ")"
	commands := regexp.MustCompile(`\b(` + plugin + "|kubectl (" + kubectlVerbs + `)|helm install)\b`)
	return commands.ReplaceAllStringFunc(text, func(command string) string {
		if command == "helm install" {
			return command + helm
		}
		return command + kubectl
	})
}

// clusterFlags returns the user's flags that select a cluster, as kubectl and Helm spell them. Credentials are never repeated.
// Helm has no --cluster, and rejecting that flag is safer than installing elsewhere.
func (s *Session) clusterFlags() (kubectl, helm string) {
	for _, flag := range []struct{ name, inHelm, value string }{
		{"kubeconfig", "", *s.Flags.KubeConfig},
		{"context", "kube-context", *s.Flags.Context},
		{"cluster", "", *s.Flags.ClusterName},
		{"server", "kube-apiserver", *s.Flags.APIServer},
	} {
		if flag.value != "" {
			kubectl += shell.Command(" --%s=%s", flag.name, flag.value)
			helm += shell.Command(" --%s=%s", cmp.Or(flag.inHelm, flag.name), flag.value)
		}
	}
	return kubectl, helm
}

// printPage prints a page for people, whose commands reach the cluster that the page is about.
func printPage[M any](s *Session, model M, style view.Style, render func(io.Writer, M, view.Style) error) error {
	var page strings.Builder
	if err := render(&page, model, style); err != nil {
		return err
	}
	_, err := io.WriteString(s.Env.Out, s.InSameCluster(page.String()))
	return err
}
