package repository

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// buildEnvironment has the variables that Argo CD fills into the settings of a source.
type buildEnvironment map[string]string

// argoNamespaces are those in which Argo CD usually runs. For an Application elsewhere, ARGOCD_APP_NAME begins with its namespace.
var argoNamespaces = []string{"", "argocd", "argo-cd", "openshift-gitops"}

func buildEnvironmentOf(d *deployer, app application, s argoSource) buildEnvironment {
	env := buildEnvironment{
		"ARGOCD_APP_NAMESPACE":              app.Destination.Namespace,
		"ARGOCD_APP_PROJECT_NAME":           fmt.Sprint(cmp.Or[any](app.Project, "")),
		"ARGOCD_APP_SOURCE_PATH":            s.Path,
		"ARGOCD_APP_SOURCE_REPO_URL":        withoutUser(s.RepoURL),
		"ARGOCD_APP_SOURCE_TARGET_REVISION": s.at("").revision,
	}
	if slices.Contains(argoNamespaces, d.namespace) {
		env["ARGOCD_APP_NAME"] = d.GetName()
	}
	return env
}

// apply returns a source with the variables filled in.
func (env buildEnvironment) apply(s argoSource) argoSource {
	// Any commit makes as good a tag as the real one, but it names no file.
	const commit = "0123456789abcdef0123456789abcdef01234567"
	withCommit := buildEnvironment{"ARGOCD_APP_REVISION": commit, "ARGOCD_APP_REVISION_SHORT": commit[:7], "ARGOCD_APP_REVISION_SHORT_8": commit[:8]}
	maps.Copy(withCommit, env)
	for i, name := range s.Helm.ValueFiles {
		s.Helm.ValueFiles[i] = env.fill(name)
	}
	for i, p := range s.Helm.FileParameters {
		s.Helm.FileParameters[i].Path = env.fill(p.Path)
	}
	for i, p := range s.Helm.Parameters {
		s.Helm.Parameters[i].Value = withCommit.fill(p.Value)
	}
	for i, image := range s.Kustomize.Images {
		s.Kustomize.Images[i] = withCommit.fill(image)
	}
	for name, value := range s.Kustomize.CommonLabels {
		s.Kustomize.CommonLabels[name] = withCommit.fill(value)
	}
	return s
}

// variable matches $NAME, ${NAME}, and the escaped dollar sign.
var variable = regexp.MustCompile(`\$(\$|\w+|\{\w+\})`)

// fill leaves an unknown variable in the text, so that whatever depends on it is reported.
func (env buildEnvironment) fill(text string) string {
	return variable.ReplaceAllStringFunc(text, func(written string) string {
		if written == "$$" {
			return "$"
		}
		if value, known := env[strings.Trim(written, "${}")]; known {
			return value
		}
		return written
	})
}
