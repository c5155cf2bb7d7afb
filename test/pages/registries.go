package pages

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/pullpace/pace/pacer/core/registries"
)

// Registries returns the page about the registries that have a profile.
func Registries() string {
	var b strings.Builder
	b.WriteString(generated + `# Known registries

` + "`plan`, `doctor` and `cost`" + ` [assume the limits in bold](../registries.md#known-limits) where no PullBudget gives one. The controller
assumes none. A ` + "`?`" + ` marks user reports that the vendor has not confirmed. Dates say when a source was published or read.

| registry | rate limit | how it is reported | PullBudget settings | source |
| --- | --- | --- | --- | --- |
`)
	for _, p := range registries.All() {
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s |\n", p.Name, cell(limitsOf(p)), cell(p.Manual.Throttling), cell(p.Manual.Settings), sourcesOf(p))
	}
	b.WriteString(`
## Hosts

Pulls from an *alias* count against the registry's rate limit, but nodes do not use the registry's pull secrets or mirrors for them. Only
` + "`index.docker.io` and `registry-1.docker.io` share the PullBudget of `docker.io`" + `. Nodes must also reach the *layer hosts* to download
image layers.

| registry | hosts | aliases | nodes authenticate with | layer hosts |
| --- | --- | --- | --- | --- |
`)
	for _, p := range registries.All() {
		hosts := append([]string{p.Host}, p.Manual.Hosts...)
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s |\n", p.Name, codeList(hosts), codeList(p.Aliases), loginOf(p), codeList(p.Manual.LayerHosts))
	}
	b.WriteString(`
## Tokens that expire

A pull secret with one of these tokens [needs renewal](../credentials.md#tokens-that-expire).

| registry | token | valid for | the kubelet's credential provider | lasting credentials |
| --- | --- | --- | --- | --- |
`)
	for _, p := range registries.All() {
		if t := p.Token; t.Lifetime > 0 {
			fmt.Fprintf(&b, "| %s | `%s` | %.0f h | %s | %s |\n", p.Name, t.Command, t.Lifetime.Hours(), t.Provider, cmp.Or(t.Lasting, "none"))
		}
	}
	return b.String()
}

func limitsOf(p registries.Profile) string {
	switch {
	case p.MoreWithLogin():
		return fmt.Sprintf("**%s**, or with credentials **%s**. %s", p.Limit, p.LoginLimit, p.Manual.Limits)
	case p.Limit.Count > 0:
		return fmt.Sprintf("**%s**. %s", p.Limit, p.Manual.Limits)
	}
	return cmp.Or(p.Manual.Limits, "None known")
}

func loginOf(p registries.Profile) string {
	switch {
	case p.NoLogins:
		return "nothing"
	case p.NodeIdentity != "":
		return "their cloud identity (`identity: NodeCredentials`)"
	}
	return "a pull secret, if any"
}

func sourcesOf(p registries.Profile) string {
	var links []string
	for _, s := range p.Sources {
		links = append(links, fmt.Sprintf("[%s](%s) %s", s.Title, s.URL, s.Date))
	}
	return strings.Join(links, ", ")
}

func codeList(words []string) string {
	var marked []string
	for _, word := range words {
		if word != "" {
			marked = append(marked, "`"+word+"`")
		}
	}
	return strings.Join(marked, ", ")
}
