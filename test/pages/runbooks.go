package pages

import (
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/core/feedback"
)

// Failures returns the page with all classes of failures.
func Failures() string {
	var b strings.Builder
	b.WriteString(generated + "# Pull failure classes\n\nPace assigns each failed pull to the first class below that matches its error. `kubectl pace doctor` and `kubectl pace explain` show the class\nand the kubelet's error. The metric `pullpace_pull_failures_total` counts attempts by class.\n\n| class | what happened | what to do |\n| --- | --- | --- |\n")
	for _, info := range feedback.Infos() {
		fmt.Fprintf(&b, "| [%s](../failures/%s.md) | %s | %s |\n", info.Class, info.Class, cell(info.Text), cell(info.Remedy))
	}
	return b.String()
}

// AlertIndex returns the page with links to the pages about alerts, by severity. rules is a PrometheusRule.
func AlertIndex(rules []byte) (string, error) {
	alerts, err := Alerts(rules)
	if err != nil {
		return "", err
	}
	links := map[string][]string{}
	for _, a := range alerts {
		severity := a.Labels["severity"]
		links[severity] = append(links[severity], fmt.Sprintf("[%s](%s.md)", a.Name, a.Name))
	}
	var b strings.Builder
	b.WriteString(generated + "# Alerts\n\nEach alert in `manifests/monitoring/rules.yaml` has a runbook. They are listed by severity:\n\n")
	for _, severity := range []string{"critical", "warning", "none"} {
		fmt.Fprintf(&b, "- %s: %s\n", severity, strings.Join(links[severity], ", "))
	}
	return b.String(), nil
}

// Alert is one alert of a PrometheusRule.
type Alert struct {
	Name   string            `json:"alert"`
	Labels map[string]string `json:"labels"`
	// Annotations are its summary, description and so on.
	Annotations map[string]string `json:"annotations"`
}

// Alerts returns the alerts of a PrometheusRule, in its order.
func Alerts(rules []byte) ([]Alert, error) {
	var object struct {
		Spec struct {
			Groups []struct {
				Rules []Alert `json:"rules"`
			} `json:"groups"`
		} `json:"spec"`
	}
	if err := yaml.Unmarshal(rules, &object); err != nil {
		return nil, fmt.Errorf("reading alerts: %w", err)
	}
	var all []Alert
	for _, g := range object.Spec.Groups {
		all = append(all, g.Rules...)
	}
	return all, nil
}
