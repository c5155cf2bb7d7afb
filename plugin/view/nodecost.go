package view

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
)

// NodeCost is the answer of `cost nodepool/NAME`: the price of new nodes.
type NodeCost struct {
	NodePool    string      `json:"nodePool"`
	By          string      `json:"by"`             // how the pool is known: by Karpenter's NodePool, or by a label
	Present     int32       `json:"present"`        // how many nodes it has
	Nodes       int32       `json:"nodes"`          // how many are to come
	Room        *int64      `json:"room,omitempty"` // how many more nodes the pool's own limit allows; nil: any number
	Source      string      `json:"source"`         // who priced
	Verdict     string      `json:"verdict"`        // "allow", "hold" or "unknown"
	Reason      string      `json:"reason,omitempty"`
	Now         *int32      `json:"now"`             // how many of the nodes may come now; nil: not known
	Binds       string      `json:"binds,omitempty"` // the account that allows the fewest
	Images      []NodeImage `json:"images"`
	Accounts    []Account   `json:"accounts"`
	WaitingPods int32       `json:"waitingPods"`          // pods without room that fit such a node; the price includes their images
	Upgrade     bool        `json:"upgrade,omitempty"`    // the new nodes replace the present ones
	Bounded     bool        `json:"bounded,omitempty"`    // Pace lets Karpenter replace only as many at a time as the limit pays for
	MovingPods  int32       `json:"movingPods,omitempty"` // pods of the replaced nodes; the price includes their images
	Finish      Window      `json:"finish,omitzero"`      // when the last node may come
	Simulated   *Upgrade    `json:"simulated,omitempty"`
	// Steps say when the limits pay for how many of the replaced nodes.
	Steps   []UpgradeStep `json:"steps,omitempty"`
	Unknown []string      `json:"unknown,omitempty"`
	// NodeOnlyImages is set only for an upgrade. Verdict and Now are about the quota alone.
	NodeOnlyImages
	// Guard has the workloads that Pace would not guard on the new nodes. Only `check scaleup` asks for it.
	Guard *ScaleUpGuard `json:"-"`
	// ScaleUp is a scale-up of the pool whose pods still wait for the quota. Only `check scaleup` asks for it.
	ScaleUp *ScaleUp `json:"-"`
}

// NodeImage is the price of one image on all new nodes.
type NodeImage = Image

// Karpenter is the By of a pool that a NodePool of Karpenter declares.
const Karpenter = "Karpenter NodePool"

// ExceedsRateLimit is the Reason of an upgrade that only the simulation shows to be throttled, because Pace does not know the quota.
const ExceedsRateLimit = "ExceedsRateLimit"

// Total returns the price on all accounts together.
func (c NodeCost) Total() Units { return Cost{Accounts: c.Accounts}.Total() }

// Least returns what the scarcest account has free; nil if no account is known.
func (c NodeCost) Least() *int64 { return Cost{Accounts: c.Accounts}.Least() }

// NodeCostPage shows how many nodes may come now, and the price of each image.
func NodeCostPage(w io.Writer, c NodeCost, st Style) error {
	p := fitted(st)
	p.nodeCostHeadline(c)
	p.line("nodepool/%s  %s to add, %d existing (%s); estimated by the %s", c.NodePool, prose.Plural(c.Nodes, "node"), c.Present, c.By, estimator(c.Source))
	p.nodeOnlySection(c.NodeOnlyImages)
	p.blank()
	t := table{heads: []string{"IMAGE", "?>COLD NODES", "?>UNITS", "?FOR", "?ACCOUNT", "?WHY"}}
	for _, i := range c.Images {
		t.row(i.Image, i.ColdNodes, i.Units, prose.Few(i.Workloads, 2), dash(i.Account), plainWhy(i.Why))
	}
	if len(c.Images) > 1 {
		t.row("total", "", c.Total(), "", "", "")
	}
	p.table(t)
	p.blank()
	if c.Upgrade {
		p.field("pods", "%s move%s to the new nodes, which the estimate includes", prose.Plural(c.MovingPods, "pod"), when(c.MovingPods == 1, "s"))
		p.optional("pace it", c.stepwiseAdvice())
		p.optional("simulated", c.Simulated.String())
		if c.Simulated != nil {
			p.optional("stay up", c.Simulated.Drains)
		}
	}
	switch {
	case c.Upgrade && c.WaitingPods == 0:
	case c.WaitingPods == 0:
		p.field("pods", "no pods are pending for this pool. The estimate excludes pods that are created later")
	default:
		p.field("pods", "the estimate includes %s pending for this pool, but not pods that are created later", prose.Plural(c.WaitingPods, "pod"))
	}
	p.accounts(c.Accounts)
	if c.Room != nil && *c.Room < int64(c.Nodes) {
		p.field("pool limit", "%s", painted{fmt.Sprintf("the NodePool's limits.nodes allows only %d more", *c.Room), warn})
	}
	p.repeated("unknown", c.Unknown, warn)
	switch {
	case len(c.LostImages) > 0:
		p.nextCommand("%s", st.auditCommand(c.LostImages))
	case c.Source == "client":
		p.nextCommand("%s", st.command("install", "--shadow", "--dry-run"))
	case c.Verdict == "hold" && c.unboundedKarpenter():
		p.nextCommand("%s", `kubectl patch pacepolicy default --type merge -p '{"spec":{"nodes":{"pauseDisruption":true}}}'`)
		p.field("", "The setting needs the permission that `%s` grants. If Helm or GitOps manages the PacePolicy, set nodes.pauseDisruption there instead.", st.command("install", "--pause-disruption"))
	case c.Verdict == "hold" && c.Now != nil && *c.Now > 0:
		p.nextCommand("%s", st.quotedCommand("check scaleup %s --nodes %d", c.NodePool, *c.Now)+st.samePool())
	default:
		p.nextCommand("%s", st.command("budget"))
	}
	return p.flush(w)
}

// nodeCostHeadline adds the verdict on the quota, after the lost images, which no quota makes up for.
func (p *page) nodeCostHeadline(c NodeCost) {
	if len(c.LostImages) == 0 {
		p.line("%s  %s", verdict(c.Verdict), painted{c.summary(p.style), bold})
		return
	}
	p.line("%s  %s", painted{"LOST IMAGE", bad}, painted{"some pods cannot start on new nodes, because " + prose.Plural(len(c.LostImages), "image") + " can no longer be pulled", bold})
	quota := c.summary(p.style)
	if c.Verdict == "allow" {
		quota = unitsText(c.Total()) + " of quota for " + prose.Plural(c.Nodes, "node") + "; the quota is sufficient"
	}
	p.line("%s", quota)
}

// unboundedKarpenter reports whether Karpenter could replace more nodes at a time than the limit pays for.
func (c NodeCost) unboundedKarpenter() bool {
	return c.Upgrade && c.By == Karpenter && !c.Bounded
}

// stepwiseAdvice says how to replace the nodes in steps that the limit allows. It is empty if all may go at once.
func (c NodeCost) stepwiseAdvice() string {
	if c.Verdict != "hold" || c.Now == nil {
		return ""
	}
	n := max(*c.Now, 1)
	if c.Bounded {
		return "Pace makes Karpenter replace only as many nodes at a time as the quota covers"
	}
	how := map[string]string{
		"label eks.amazonaws.com/nodegroup":      "aws eks update-nodegroup-config --cluster-name CLUSTER --nodegroup-name %s --update-config maxUnavailable=%d",
		"label cloud.google.com/gke-nodepool":    "gcloud container node-pools update %s --cluster CLUSTER --max-surge-upgrade %d --max-unavailable-upgrade 0",
		"label kubernetes.azure.com/agentpool":   "az aks nodepool update --resource-group GROUP --cluster-name CLUSTER --name %s --max-surge %d",
		"label cluster.x-k8s.io/deployment-name": `kubectl patch machinedeployments.v1beta2.cluster.x-k8s.io %s -n NAMESPACE --context MANAGEMENT_CLUSTER --type merge -p {"spec":{"rollout":{"strategy":{"type":"RollingUpdate","rollingUpdate":{"maxSurge":%d}}}}}`,
	}[c.By]
	switch {
	case c.By == Karpenter:
		return prose.Plural(n, "node") + " at a time, as the quota allows. Pace enforces this limit for Karpenter if a PacePolicy sets nodes.pauseDisruption: true"
	case how == "":
		return fmt.Sprintf("replace %s at a time", prose.Plural(n, "node"))
	}
	advice := prose.Plural(n, "node") + " at a time: `" + shell.Command(how, c.NodePool, n) + "`"
	// "Managed node group update phases" in the user guide of EKS: the scale-up phase.
	return advice + when(strings.Contains(how, "aws eks"), ". However, EKS first adds up to two nodes per zone at once, which is 6 in 3 zones")
}

func (c NodeCost) summary(st Style) string {
	text := unitsText(c.Total()) + " of quota for " + prose.Plural(c.Nodes, "node")
	switch {
	case c.Verdict == "allow":
		return text + "; all can start now"
	case c.Verdict != "hold":
		return text + "; it is not known whether they can start now"
	case c.Reason == ExceedsRateLimit:
		return "pulls would be throttled: replacing " + prose.Plural(c.Simulated.Nodes, "node") + " takes " + c.Simulated.demand()
	case c.Now == nil || *c.Now == 0:
		return text + "; none can start now, and the last can start " + st.expected(c.Finish)
	}
	return text + fmt.Sprintf("; %d can start now, and the last can start %s", *c.Now, st.expected(c.Finish))
}

// NodesCheck is the answer of `check scaleup`: the fields of the gate endpoint, and how many nodes may come.
type NodesCheck struct {
	Decision          string   `json:"decision"`
	Reason            string   `json:"reason"`
	RetryAfterSeconds int64    `json:"retryAfterSeconds"`
	Need              Units    `json:"need"`
	Free              *int64   `json:"free"`
	Expected          Window   `json:"expected,omitzero"` // when the last node may come
	Pool              string   `json:"pool"`
	Nodes             int32    `json:"nodes"`           // how many were asked for
	Now               *int32   `json:"now"`             // how many of them may come now; null: not known
	Binds             string   `json:"binds,omitempty"` // the account that allows the fewest
	Unknown           []string `json:"unknown,omitempty"`
	// ScaleUp is a scale-up of the pool whose pods still wait for the quota. No further node is allowed meanwhile.
	ScaleUp *ScaleUp `json:"scaleUp,omitempty"`
	// Guard has the workloads that Pace would not guard on the new nodes. It does not change the decision.
	Guard *ScaleUpGuard `json:"guard,omitempty"`
}

// NodesCheckPage writes the answer in one line, and what limits it.
func NodesCheckPage(w io.Writer, c NodesCheck, st Style) error {
	p, allowedNow := page{style: st}, "not known"
	if c.Now != nil {
		allowedNow = fmt.Sprint(*c.Now)
	}
	p.line("%s  %s  now %s of %s, need %s, free %s, expected %s", c.Decision, dash(c.Reason), allowedNow, prose.Plural(c.Nodes, "node"), c.Need, number(c.Free), st.expected(c.Expected))
	p.optional("binds", c.Binds)
	p.repeated("unknown", c.Unknown, warn)
	advice := fitted(st) // scripts read the lines above, so only these are wrapped
	if c.ScaleUp != nil {
		advice.scaleUp(*c.ScaleUp)
	}
	advice.guardFields(c.Guard)
	return errors.Join(p.flush(w), advice.flush(w))
}
