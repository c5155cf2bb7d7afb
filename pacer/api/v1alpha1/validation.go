package v1alpha1

import (
	"crypto/x509"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/text/redact"
)

// The markers of the types have the same bounds as this file. So the API server refuses everything that could not be
// decoded here.
const (
	maxUnits    = 1_000_000_000
	maxInFlight = 1_000_000
)

// hostPattern matches a registry host as in image references.
var hostPattern = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$`)

// Validate returns all errors of the spec. The spec may come from a file and not from an API server. Fields that are
// not set are no errors.
func (s *PullBudgetSpec) Validate() field.ErrorList {
	spec := checkSpec()
	spec.field("registry").host(s.Registry)
	spec.field("upstreamOf").hosts(s.UpstreamOf)
	spec.field("mirrors").hosts(s.Mirrors)
	oneOf(spec.field("peers"), s.Peers, PeersAuto, PeersAlways, PeersNever)
	match, m := spec.field("match"), ptr.Deref(s.Match, BudgetMatch{})
	match.field("namespaceSelector").selector(m.NamespaceSelector)
	match.field("nodeSelector").selector(m.NodeSelector)
	match.field("pullSecretNames").notEmpty(m.PullSecretNames)
	match.field("serviceAccounts").notEmpty(m.ServiceAccounts)
	s.validateIdentity(spec)
	egress, e := spec.field("egress"), ptr.Deref(s.Egress, Egress{})
	egress.field("nodeSelector").selector(e.NodeSelector)
	if e.Name != "" {
		egress.field("name").forbid(e.PerNode, "perNode and name cannot be combined, because perNode makes each node its own group")
		egress.field("name").want(len(validation.IsDNS1123Subdomain(e.Name)) == 0 && len(e.Name) <= 63, e.Name,
			"must be 63 lower case letters, digits, '-' or '.' at most")
	}
	ptr.Deref(s.Limit, Limit{}).validate(spec.field("limit"))
	ptr.Deref(s.Probe, Probe{}).validate(spec.field("probe"))
	reserve, r := spec.field("reserve"), ptr.Deref(s.Reserve, Reserve{})
	oneOf(reserve.field("rollback"), r.Rollback, RollbackAuto, RollbackNone)
	reserve.field("percent").inRange(ptr.Deref(r.Percent, 0), 0, 30)
	share, settings := spec.field("share"), ptr.Deref(s.Share, Share{})
	share.field("fractionOfRemaining").want(settings.FractionOfRemaining == nil || isPositiveUpTo(settings.FractionOfRemaining, 1), settings.FractionOfRemaining.String(), "must be above 0 and at most 1")
	share.field("guard").notNegative(settings.Guard)
	share.field("maxPerWindow").notNegative(settings.MaxPerWindow)
	breaker, b := spec.field("breaker"), ptr.Deref(s.Breaker, Breaker{})
	breaker.field("base").positive(b.Base)
	breaker.field("max").positive(b.Max)
	breaker.field("failurePercent").inRange(ptr.Deref(b.FailurePercent, 1), 1, 100)
	base, longest := s.BreakerSettings().Base, s.BreakerSettings().Max
	breaker.field("base").want(base <= longest, base.String(), "must not be above max, which is "+longest.String())
	return *spec.errs
}

func (s *PullBudgetSpec) validateIdentity(spec check) {
	oneOf(spec.field("identity"), s.Identity, Anonymous, Credentials, NodeCredentials)
	c := spec.field("credentials")
	if s.Credentials == nil {
		c.field("secretName").require(s.Identity != Credentials || s.Limit.fixed() != nil,
			"identity Credentials needs a Secret in "+Namespace+" that the limit is read with; or declare limit.source Fixed")
		return
	}
	problems := validation.IsDNS1123Subdomain(s.Credentials.SecretName)
	c.field("secretName").want(len(problems) == 0, s.Credentials.SecretName, strings.Join(problems, "; "))
	c.forbid(s.Identity != Credentials, "is only for identity Credentials")
	c.forbid(s.Probe != nil && s.Probe.Endpoint != "", "an endpoint override carries no credentials: remove probe.endpoint or credentials")
}

func (l Limit) validate(c check) {
	oneOf(c.field("source"), l.Source, Observed, Fixed)
	oneOf(c.field("counts"), l.Counts, CountsPulls, CountsRequests)
	c.forbid(l.Source != Fixed && l.Counts != "", "counts is only for source Fixed: Pace finds out what an observed limit counts")
	c.field("window").positive(l.Window)
	c.field("rate").want(l.Rate == nil || isPositiveUpTo(l.Rate, maxUnits), l.Rate.String(), "must be above 0 and at most 1000000000")
	c.field("pulls").want(l.Pulls >= 0 && l.Pulls <= maxUnits, l.Pulls, "must be from 1 to 1000000000") // 0 means not set
	c.field("burst").want(l.Burst >= 0 && l.Burst <= maxUnits, l.Burst, "must be from 1 to 1000000000")
	c.field("maxInFlight").want(l.MaxInFlight >= 0 && l.MaxInFlight <= maxInFlight, l.MaxInFlight, "must be from 1 to 1000000")
	namesWindow, namesRate := l.Pulls != 0 || l.Window != nil, l.Rate != nil || l.Burst != 0
	isWindow, isRate := l.Pulls != 0 && l.Window != nil && !namesRate, l.Rate != nil && l.Burst != 0 && !namesWindow
	c.require(l.Source != Fixed || isWindow || isRate,
		"source Fixed needs either pulls and window, or rate and burst")
	c.forbid(l.Source != Fixed && (namesWindow || namesRate),
		"pulls, window, rate and burst are only for source Fixed: an observed limit is read from the registry")
}

func (p Probe) validate(c check) {
	c.field("tokenRealmHosts").hosts(p.TokenRealmHosts)
	if p.Interval != nil {
		c.field("interval").want(p.Interval.Duration >= time.Second, p.Interval.Duration.String(), "must be at least 1s")
	}
	c.field("caBundle").want(p.CABundle == "" || x509.NewCertPool().AppendCertsFromPEM([]byte(p.CABundle)), "...", "contains no certificate in PEM format")
	if p.Endpoint != "" {
		// The endpoint may contain a password, so the error does not repeat it.
		c.field("endpoint").want(isHTTPSHost(p.Endpoint), "...", "must be of the form https://host or https://host:port")
	}
}

func isHTTPSHost(endpoint string) bool {
	host, isHTTPS := strings.CutPrefix(endpoint, "https://")
	return isHTTPS && hostPattern.MatchString(host)
}

// check collects the errors of a spec. path is the field that it checks.
type check struct {
	path *field.Path
	errs *field.ErrorList
}

func checkSpec() check { return check{field.NewPath("spec"), new(field.ErrorList)} }

func (c check) field(name string) check { return check{c.path.Child(name), c.errs} }

func (c check) index(i int) check { return check{c.path.Index(i), c.errs} }

func (c check) add(err *field.Error) { *c.errs = append(*c.errs, err) }

func (c check) want(ok bool, value any, must string) {
	if !ok {
		c.add(field.Invalid(c.path, value, must))
	}
}

func (c check) require(ok bool, message string) {
	if !ok {
		c.add(field.Required(c.path, message))
	}
}

func (c check) forbid(isSet bool, message string) {
	if isSet {
		c.add(field.Forbidden(c.path, message))
	}
}

// oneOf refuses a word that is not in the list. Empty stands for the default.
func oneOf[T ~string](c check, got T, known ...T) {
	if got != "" && !slices.Contains(known, got) {
		c.add(field.NotSupported(c.path, got, known))
	}
}

func (c check) host(host string) {
	c.want(len(host) <= validation.DNS1123SubdomainMaxLength && hostPattern.MatchString(host), redact.Value(host),
		"must be a registry host such as docker.io or registry.example.com:5000, in lower case")
}

func (c check) hosts(hosts []string) {
	for i, host := range hosts {
		c.index(i).host(host)
	}
}

func (c check) notEmpty(names []string) {
	for i, name := range names {
		c.index(i).require(name != "", "must not be empty")
	}
}

func (c check) inRange(n, lowest, highest int32) {
	c.want(n >= lowest && n <= highest, n, fmt.Sprintf("must be from %d to %d", lowest, highest))
}

func (c check) notNegative(n int64) { c.want(n >= 0, n, "must not be negative") }

func (c check) atLeastOne(n int32) { c.want(n >= 1, n, "must be at least 1") }

func (c check) positive(d *metav1.Duration) {
	if d != nil {
		c.want(d.Duration > 0, d.Duration.String(), "must be above zero")
	}
}

func (c check) between(d *metav1.Duration, shortest, longest time.Duration) {
	if d != nil {
		c.want(d.Duration >= shortest && d.Duration <= longest, d.Duration.String(), "must be from "+shortest.String()+" to "+longest.String())
	}
}

func (c check) selector(selector *metav1.LabelSelector) {
	if _, err := metav1.LabelSelectorAsSelector(selector); err != nil {
		c.want(false, selector, err.Error())
	}
}

// isPositiveUpTo reports whether 0 < q <= limit.
func isPositiveUpTo(q *resource.Quantity, limit int64) bool {
	return q.Sign() > 0 && q.Cmp(*resource.NewQuantity(limit, resource.DecimalSI)) <= 0
}

// Validate returns all errors of the spec. The spec may come from a file and not from an API server. Fields that are
// not set are no errors.
func (s *PacePolicySpec) Validate() field.ErrorList {
	s = s.DeepCopy()
	s.Default()
	spec := checkSpec()
	spec.field("namespaceSelector").selector(s.NamespaceSelector)
	spec.field("podSelector").selector(s.PodSelector)
	oneOf(spec.field("mode"), s.Mode, Shadow, Enforce, Off)
	oneOf(spec.field("deleteFirst"), s.DeleteFirst, SurgeOnly, PauseRollout, NeverHold)
	oneOf(spec.field("pullFirst").field("rollouts"), s.PullFirst.Rollouts, PullFirstNever, PullFirstWhenAtRisk, PullFirstAlways)
	oneOf(spec.field("pullFirst").field("drains"), s.PullFirst.Drains, PullFirstNever, PullFirstWhenAtRisk, PullFirstAlways)
	spec.field("pullFirst").field("maxDrainHold").between(s.PullFirst.MaxDrainHold, 10*time.Second, 7*24*time.Hour)
	for i, account := range s.OperatorAccounts() {
		c := spec.field("pullFirst").field("operators").field("serviceAccounts").index(i)
		c.field("namespace").want(len(validation.IsDNS1123Label(account.Namespace)) == 0, account.Namespace, "must be the name of a namespace")
		c.field("name").want(len(validation.IsDNS1123Subdomain(account.Name)) == 0, account.Name, "must be the name of a ServiceAccount")
	}
	spec.field("maxHold").between(s.MaxHold, 10*time.Second, 7*24*time.Hour)
	spec.field("maxGatedPerNamespace").atLeastOne(*s.MaxGatedPerNamespace)
	oneOf(spec.field("placement").field("follow"), s.Placement.Follow, FollowAuto, FollowNever)
	oneOf(spec.field("placement").field("newNodes"), s.Placement.NewNodes, FollowAuto, FollowNever)
	spec.field("placement").field("minNodes").atLeastOne(*s.Placement.MinNodes)
	oneOf(spec.field("waves").field("by"), s.Waves.By, "Node", "Zone", "Egress")
	spec.field("waves").field("size").notNegative(int64(s.Waves.Size))
	spec.field("waves").field("canary").notNegative(int64(s.Waves.Canary))
	spec.field("nodes").field("size").notNegative(int64(s.Nodes.Size))
	spec.field("nodes").field("maxHold").between(s.Nodes.MaxHold, time.Nanosecond, 24*time.Hour)
	pause, p := spec.field("pauseOn"), s.PauseOn
	pause.field("window").between(p.Window, time.Nanosecond, 24*time.Hour)
	pause.field("minPods").atLeastOne(*p.MinPods)
	_, ok := percent(p.FailureRate)
	pause.field("failureRate").want(ok, p.FailureRate.String(), "must be a percentage such as 20%")
	if p.ResumeBelow != nil {
		_, ok := percent(p.ResumeBelow)
		pause.field("resumeBelow").want(ok, p.ResumeBelow.String(), "must be a percentage such as 5%")
	}
	spec.field("defaultClass").class(s.DefaultClass)
	seen := map[string]bool{}
	for i, m := range s.Classes {
		c := spec.field("classes").index(i)
		c.field("priorityClass").uniqueName(m.PriorityClass, seen)
		c.field("class").require(m.Class != "", "must not be empty")
		c.field("class").class(m.Class)
	}
	seen = map[string]bool{}
	for i, w := range s.Weights {
		c := spec.field("weights").index(i)
		c.field("namespace").uniqueName(w.Namespace, seen)
		c.field("weight").inRange(w.Weight, 1, 1000)
	}
	return *spec.errs
}

func (c check) uniqueName(name string, seen map[string]bool) {
	c.require(name != "", "must not be empty")
	if seen[name] {
		c.add(field.Duplicate(c.path, name))
	}
	seen[name] = true
}

func (c check) class(class Class) {
	if _, err := core.ParseClass(string(class)); err != nil && class != "" {
		c.want(false, class, err.Error())
	}
}

// percent reads a percentage such as "20%" or 20. It returns false for anything else.
func percent(v *intstr.IntOrString) (int, bool) {
	n, err := intstr.GetScaledValueFromIntOrPercent(v, 100, false)
	if err != nil || v.Type == intstr.String && v.StrVal != strconv.Itoa(n)+"%" {
		return 0, false
	}
	return n, n >= 0 && n <= 100
}

// Validate returns all errors of the spec. The spec may come from a file and not from an API server. Fields that are
// not set are no errors.
func (s *PrePullSpec) Validate() field.ErrorList {
	spec := checkSpec()
	spec.field("images").require(s.Workload != nil || len(s.Images) > 0 || s.NewNodes, "name a workload, images, or both; or set newNodes")
	namesSome := s.Workload != nil || len(s.Images) > 0 || s.Nodes != nil
	spec.field("newNodes").forbid(s.NewNodes && namesSome, "newNodes selects workloads and nodes itself, so do not name any")
	for i, image := range s.Images {
		item := spec.field("images").index(i)
		item.field("image").require(image.Image != "", "must be an image reference, as in a pod")
		item.field("container").forbid(image.Container != "" && s.Workload == nil, "names a container, so spec.workload is required")
	}
	if w := s.Workload; w != nil {
		oneOf(spec.field("workload").field("kind"), w.Kind, "Deployment", "StatefulSet", "DaemonSet", "Rollout")
		spec.field("workload").field("name").require(w.Name != "", "must be the name of a workload")
	}
	if n := s.Nodes; n != nil {
		isAll := n.Type == intstr.String && n.StrVal == AllNodes
		isNumber := n.Type == intstr.Int && 1 <= n.IntVal && n.IntVal <= 100_000 // the largest clusters have 5,000
		spec.field("nodes").want(isAll || isNumber, n.String(), "must be a number from 1 to 100000, or "+AllNodes)
	}
	spec.field("ttlSecondsAfterFinished").notNegative(int64(ptr.Deref(s.TTLSecondsAfterFinished, 0)))
	return *spec.errs
}
