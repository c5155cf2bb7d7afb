package view

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
)

// Install is the answer of `install`.
type Install struct {
	Server     string    `json:"server"`
	Image      string    `json:"image"`
	ImageApart bool      `json:"imageApart,omitempty"` // no PullBudget covers the registry of Pace's own image
	Mode       string    `json:"mode"`                 // the mode of the default policy
	DryRun     bool      `json:"dryRun,omitempty"`
	Objects    []Applied `json:"objects"`
	Controller Replicas  `json:"controller,omitzero"` // zero on a dry run, like Failsafe
	Failsafe   Replicas  `json:"failsafe,omitzero"`
	Apart      Apart     `json:"apart,omitzero"` // on how many nodes and zones the controller's replicas are
	Proof      Proof     `json:"proof,omitzero"` // the dry-run pod that got a gate
	Namespaces int       `json:"namespaces"`
	Found      *Found    `json:"found,omitempty"`     // the registries in use; nil if nobody looked
	FindsNone  bool      `json:"findsNone,omitempty"` // Pace makes no PullBudgets for registries that come later
	Notes      []string  `json:"notes,omitempty"`
}

// Found says which registries running pods pull from, and which PullBudgets were made for them.
type Found struct {
	Pods       int           `json:"pods"`
	Registries int           `json:"registries"`
	Budgets    []FoundBudget `json:"budgets"`
}

// FoundBudget is a PullBudget that was made, or that a dry run would make.
type FoundBudget struct {
	Name     string `json:"name"`
	Registry string `json:"registry"`
	Identity string `json:"identity,omitempty"`
	Pods     int    `json:"pods"`               // how many pods pull from the registry
	Change   string `json:"change"`             // created or kept; "would create" on a dry run
	Why      string `json:"why,omitempty"`      // what Pace can do with it, if that needs a word
	Manifest string `json:"manifest,omitempty"` // the object in YAML, on a dry run
}

// Apart counts the nodes and zones with replicas. Zones is 0 if nodes have none.
type Apart struct {
	Nodes int `json:"nodes"`
	Zones int `json:"zones"`
}

// String returns " on 2 nodes in 2 zones", or nothing if no node is known.
func (a Apart) String() string {
	return when(a.Nodes > 0, " on "+prose.Plural(a.Nodes, "node")+when(a.Zones > 0, " in "+prose.Plural(a.Zones, "zone")))
}

// Proof says how fast a dry-run pod got its gate, and through which webhook.
type Proof struct {
	Milliseconds   int64  `json:"milliseconds"`
	TimeoutSeconds int32  `json:"timeoutSeconds"`
	FailurePolicy  string `json:"failurePolicy"`
	Port           int    `json:"port"`
}

// Applied is one object of an installation.
type Applied struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
	Change    string `json:"change"` // created, configured, unchanged or deleted; on a dry run "would be ..."
}

func (a Applied) name() string { return strings.ToLower(a.Kind) + "/" + a.Name }

func (p *page) applied(objects []Applied) {
	for _, a := range objects {
		p.field(a.Change, "%s", a.name()+when(a.Namespace != "", " in "+a.Namespace))
	}
}

// countChanges returns a summary such as "2 created, 43 unchanged".
func countChanges(objects []Applied) string {
	var parts []string
	for _, change := range lists.AppendNew(nil, lists.Map(objects, func(a Applied) string { return a.Change })...) {
		count := len(lists.Filter(objects, func(a Applied) bool { return a.Change == change }))
		parts = append(parts, fmt.Sprint(count, " ", change))
	}
	return strings.Join(parts, ", ")
}

// InstallPage shows what was installed, whether it works, and what to do next. Only a dry run and `-o wide` list the objects.
func InstallPage(w io.Writer, i Install, st Style) error {
	p := page{style: st}
	p.line("%s", painted{when(i.DryRun, "Dry run: nothing was changed.") + when(!i.DryRun, "Installed."), goodIf(!i.DryRun, warn)})
	p.field("cluster", "%s", i.Server)
	p.field("image", "%s%s", i.Image, when(i.ImageApart, ", not from a paced registry"))
	if i.DryRun || st.Wide {
		p.applied(i.Objects)
	} else {
		p.field("objects", "%s (-o wide lists them)", countChanges(i.Objects))
	}
	p.optional("ready", when(i.Controller.Wanted > 0, fmt.Sprintf("controller %d/%d%s", i.Controller.Ready, i.Controller.Wanted, i.Apart)))
	p.optional("ready", when(i.Failsafe.Wanted > 0, fmt.Sprintf("failsafe %d/%d", i.Failsafe.Ready, i.Failsafe.Wanted)))
	if i.Proof.Port > 0 {
		p.field("webhook", "the admission webhook gated a dry-run pod in %d ms (timeout %d s, failurePolicy %s, port %d)",
			i.Proof.Milliseconds, i.Proof.TimeoutSeconds, i.Proof.FailurePolicy, i.Proof.Port)
	}
	if i.Found != nil {
		p.found(i.Found)
	}
	meaning := "Nothing is held. Pace reports what it would have held."
	switch {
	case i.Namespaces == 0:
		meaning = "Nothing is held."
	case i.Mode == "Enforce":
		meaning = "Pods in opted-in namespaces wait when a registry's quota is exhausted."
	}
	p.field("mode", "%s, %s opted in. %s", i.Mode, prose.Plural(i.Namespaces, "namespace"), meaning)
	p.repeated("note", i.Notes, warn)
	p.field("monitoring", "kubectl apply -k https://github.com/pullpace/pace//manifests/monitoring (needs the Prometheus Operator)")
	p.nextCommand("%s", joined("; ", when(i.FindsNone, "write a PullBudget for each registry to pace"),
		when(i.Namespaces == 0, "kubectl label namespace NAME pullpace.dev/pace=enabled"),
		when(i.Mode == "Shadow", "after a day "+st.command("status", "--shadow")), when(i.Mode != "Shadow", st.command("status"))))
	p.field("undo", "%s", st.command("uninstall"))
	for _, b := range cmp.Or(i.Found, &Found{}).Budgets {
		if b.Manifest != "" {
			p.line("---")
			for text := range strings.SplitSeq(strings.TrimSpace(b.Manifest), "\n") {
				p.line("%s", text)
			}
		}
	}
	return p.flush(w)
}

// found lists the registries in use, and the PullBudgets for them.
func (p *page) found(f *Found) {
	verb, made := "wrote", len(lists.Filter(f.Budgets, func(b FoundBudget) bool { return b.Change != "kept" }))
	if len(f.Budgets) > 0 && f.Budgets[0].Manifest != "" { // either all budgets have a manifest or none
		verb = "would write"
	}
	p.field("found", "%s in %s: %s %s (%s)", prose.Plural(f.Registries, "registry"), prose.Plural(f.Pods, "pod"), verb, prose.Plural(made, "PullBudget"), p.style.command("budget"))
	for _, b := range f.Budgets {
		p.field(b.Change, "pullbudget/%s (%s, %s)%s", b.Name, b.Registry, prose.Plural(b.Pods, "pod"), when(b.Why != "", ": "+b.Why))
	}
}

// Permission is one RBAC rule of the installation.
type Permission struct {
	Who      string   `json:"who"`
	Where    string   `json:"where"`
	Resource string   `json:"resource"`
	Verbs    []string `json:"verbs"`
	With     string   `json:"with,omitempty"`    // only this flag of install adds the rule; empty: it is a default
	Without  string   `json:"without,omitempty"` // this flag of install leaves the rule out; empty: it is required
}

// Permissions is the answer of `install --explain-rbac`.
type Permissions struct {
	Rules []Permission `json:"rules"`
}

// RBACPage lists what an installation may do.
func RBACPage(w io.Writer, all Permissions, st Style) error {
	p := page{style: st}
	p.table(rows([]string{"WHO", "WHERE", "WHAT", "MAY", "OMIT WITH"}, all.Rules, func(r Permission) []any {
		return []any{r.Who, r.Where, r.Resource, strings.Join(r.Verbs, " "), dash(r.Without)}
	}))
	p.blank()
	p.line("A new installation grants all of these, but pacer-node-waves only with --node-waves.")
	return p.flush(w)
}

// Version is the answer of `version`.
type Version struct {
	Client     string `json:"client"`
	Controller string `json:"controller"`
	Cluster    string `json:"cluster"`
	Supported  string `json:"supported"`           // the versions of Kubernetes that Pace supports
	Tested     string `json:"tested"`              // the versions that it was tested on
	HeldNodes  int    `json:"heldNodes,omitempty"` // how many nodes Pace holds now
}

// VersionLine writes all versions in one line.
func VersionLine(w io.Writer, v Version, st Style) error {
	p := page{style: st}
	p.line("client %s   controller %s   cluster %s (supported %s, tested on %s)%s", v.Client, v.Controller, v.Cluster, v.Supported, v.Tested, when(v.HeldNodes > 0, "   holds "+prose.Plural(v.HeldNodes, "node")))
	return p.flush(w)
}
