package doctor

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate"
)

// Messages in which HOST stands for the image's registry.
const (
	bareGET      = "failed to copy: httpReadSeeker: failed open: unexpected status code https://HOST/v2/acme/a/manifests/sha256:0a1b: 429 Too Many Requests"
	bareHEAD     = "unexpected status from HEAD request to https://HOST/v2/acme/a/manifests/1: 429 Too Many Requests"
	rateExceeded = bareGET + " - Server message: toomanyrequests: Rate exceeded"
	quotesHub    = bareGET + " - Server message: toomanyrequests: You have reached your unauthenticated pull rate limit."
	expiredToken = "failed to authorize: failed to fetch oauth token: unexpected status from GET request to https://HOST/token: 401 Unauthorized"

	ecrPublic  = "public.ecr.aws"
	ecrAlias   = "ecr-public.aws.com"
	ecrPrivate = "123456789012.dkr.ecr.eu-west-1.amazonaws.com"
)

// burst lets pods of one Deployment fail to pull from a host, each on a node of its own and with the kubelet's Event.
func burst(pods int, host, message string, changes ...func(*corev1.Pod)) func(builder) {
	return func(b builder) {
		image := host + "/acme/a:1"
		text := strings.ReplaceAll(message, "HOST", host)
		for range pods {
			node := fmt.Sprint("burst-", len(b.Nodes))
			b.node(node, "containerd://2.2.1", "amd64", time.Hour)
			p := b.waits("shop", "burst", image, node, text)
			for _, change := range changes {
				change(p)
			}
			b.event("Pod", "shop", p.Name, "Failed", fmt.Sprintf("Failed to pull image %q: %s", image, text), time.Minute)
		}
	}
}

func together(plants ...func(builder)) func(builder) {
	return func(b builder) {
		for _, plant := range plants {
			plant(b)
		}
	}
}

func pullsAlways(p *corev1.Pod) { p.Spec.Containers[0].ImagePullPolicy = corev1.PullAlways }

func namesSecret(p *corev1.Pod) {
	p.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "login"}}
}

func inAWS(b builder) {
	for i := range b.Nodes {
		b.Nodes[i].Spec.ProviderID = "aws:///eu-west-1a/i-" + b.Nodes[i].Name
	}
}

// budgetWith adds a controller, and a PullBudget with one account.
func budgetWith(spec v1alpha1.PullBudgetSpec, account v1alpha1.AccountStatus) func(builder) {
	return func(b builder) {
		b.account(account)
		b.Budgets[0].Name = "found"
		b.Budgets[0].Spec = spec
	}
}

func measuredAt(host string, perMinute int32) func(builder) {
	return budgetWith(v1alpha1.PullBudgetSpec{Registry: host}, v1alpha1.AccountStatus{Learned: &v1alpha1.LearnedLimit{Strain: "Throttled", ServedPerMinute: perMinute}})
}

func declaredAt(host string, counts v1alpha1.LimitUnit) func(builder) {
	limit := &v1alpha1.Limit{Source: v1alpha1.Fixed, Counts: counts, Pulls: 5, Window: &metav1.Duration{Duration: time.Minute}}
	return budgetWith(v1alpha1.PullBudgetSpec{Registry: host, Limit: limit}, v1alpha1.AccountStatus{})
}

func TestAPullSecretWhoseTokenExpiresSaysSo(t *testing.T) {
	t.Parallel()
	hasSecret := func(b builder) { b.secret("shop", "login", "") }
	rejected := func(host string) func(builder) { return together(hasSecret, burst(2, host, expiredToken, namesSecret)) }
	twelveHours := []string{"renew it before its token expires after 12 hours", "Renew the Secret", "ecr-credential-provider"}
	checkIncidents(t, map[string]incident{
		"ECR Public":        {burst(4, ecrPublic, rateExceeded), twelveHours, nil},
		"its alias":         {burst(4, ecrAlias, rateExceeded), twelveHours, nil},
		"private ECR":       {rejected(ecrPrivate), twelveHours, nil},
		"Artifact Registry": {rejected("europe-docker.pkg.dev"), []string{"expires after 1 hour,", "a service account key"}, nil},
		"ACR":               {rejected("shop.azurecr.io"), []string{"expires after 3 hours", "a service principal"}, nil},
		"a missing Secret":  {burst(2, ecrPrivate, expiredToken, namesSecret), []string{"docker-registry login", "expires after 12 hours"}, nil},
		"an unused Secret":  {together(hasSecret, burst(4, ecrPublic, rateExceeded)), []string{"use the existing pull secret", "expires after 12 hours"}, nil},
		"Docker Hub":        {burst(4, "docker.io", hubLimit), []string{"create a pull secret"}, []string{"expires"}},
		"nodes in AWS":      {together(burst(4, ecrPublic, rateExceeded), inAWS), []string{"fix use a mirror"}, []string{"create a pull secret"}},
	})
}

func TestTheLimitIsNamedAsItsRegistryPublishesIt(t *testing.T) {
	t.Parallel()
	onPulls := []string{"class Throttled, pull", "1 pull per second per egress IP, or 10 pulls per second"}
	onRequests := []string{"not only pulls", "fewer layers"}
	checkIncidents(t, map[string]incident{
		"ECR Public": {burst(4, ecrPublic, rateExceeded), onPulls, onRequests},
		"its alias":  {burst(4, ecrAlias, rateExceeded), onPulls, onRequests},
		"ACR":        {burst(4, "shop.azurecr.io", bareGET+" toomanyrequests: see https://aka.ms/acr/skus"), append(onRequests, "5,000 requests per minute"), nil},
	})
}

func TestManagedKubeletsGetFixesThatTheProviderAllows(t *testing.T) {
	t.Parallel()
	type info = corev1.NodeSystemInfo
	const (
		aks     = "kubernetes.azure.com/cluster=shop"
		prePull = "kubectl pace prepull --new-nodes -n shop"
	)
	rejected := burst(2, "shop.azurecr.io", kubeletLimit)
	raise := []string{"raise the kubelet's registryPullQPS", "registryPullQPS: 50"}
	checkIncidents(t, map[string]incident{
		"AKS":            {on(info{}, aks, rejected), []string{"1 lower maxPods", "az aks nodepool add --max-pods", prePull}, raise},
		"Windows on AKS": {on(info{OperatingSystem: "windows"}, aks, rejected), []string{"1 lower maxPods"}, raise},
		"GKE":            {on(info{}, "cloud.google.com/gke-nodepool=a", rejected), []string{"--max-pods-per-node", prePull}, raise},
		"EKS Auto Mode":  {on(info{}, "eks.amazonaws.com/compute-type=auto", rejected), []string{"1 pre-pull", prePull}, append(raise, "maxPods")},
		"Always":         {on(info{}, aks, burst(2, "shop.azurecr.io", kubeletLimit, pullsAlways)), []string{"IfNotPresent and pre-pull", "with Always each start counts"}, raise},
		"only managed nodes fail": {together(rejected, func(b builder) {
			b.Nodes[4].Labels = map[string]string{"eks.amazonaws.com/compute-type": "auto"}
			b.Nodes[5].Labels = b.Nodes[4].Labels
		}), []string{prePull}, raise},
		"a queue":       {on(info{}, aks, queuedBehindAModel), []string{"pre-pull or shrink the largest images"}, []string{"serializeImagePulls"}},
		"the own nodes": {rejected, raise, []string{"maxPods", prePull, "let Pace"}},
	})
}

func TestAHEADIsFreeOnlyForDockerHubsPullQuota(t *testing.T) {
	t.Parallel()
	free := []string{"uses no quota"}
	counts := func(host string) []string {
		return []string{"HEAD request, which counts against the rate limit of " + host}
	}
	runsAlways := func(host string) func(builder) {
		return func(b builder) { pullsAlways(b.runs("shop", "step", host+"/acme/step:1", "node-1")) }
	}
	checkIncidents(t, map[string]incident{
		"Quay":                     {burst(2, "quay.io", bareHEAD, pullsAlways), counts("quay.io"), free},
		"an unknown registry":      {burst(2, "hub.corp", bareHEAD, pullsAlways), counts("hub.corp"), free},
		"GHCR":                     {burst(2, "ghcr.io", ghcrLimit, pullsAlways), counts("ghcr.io"), free},
		"a declared limit":         {together(runsAlways("hub.corp"), declaredAt("hub.corp", v1alpha1.CountsRequests)), counts("hub.corp"), free},
		"an unknown limit":         {burst(2, "hub.corp", bareGET, pullsAlways), nil, append(free, "counts against")},
		"Docker Hub":               {burst(2, "docker.io", hubLimit, pullsAlways), free, []string{"counts against"}},
		"Docker Hub's abuse limit": {burst(2, "docker.io", hubAbuse, pullsAlways), counts("docker.io"), free},
		"Docker Hub and another":   {together(runsAlways("docker.io"), runsAlways("hub.corp")), []string{"uses no quota at docker.io"}, nil},
	})
}

func TestNoCacheIsPutInFrontOfAThrottledCache(t *testing.T) {
	t.Parallel()
	const harbor = "harbor.example.com"
	others := []string{"put a pull-through cache", "share images", "create a pull secret", "let Pace", "declare the"}
	fixes := func(cache string, more ...string) []string {
		return append(more, "1 give "+cache+" its own credentials")
	}
	upstream := bareGET + " - Server message: unknown: too many requests to upstream registry"
	checkIncidents(t, map[string]incident{
		"Harbor":                   {burst(4, harbor, upstream), fixes(harbor), others},
		"its bodiless HEAD answer": {together(burst(2, harbor, upstream), burst(2, harbor, bareHEAD)), fixes(harbor), others},
		"a cache rule of ACR":      {burst(4, "shop.azurecr.io", bareGET+" too many requests to source registry for cache rule 'hub'"), fixes("shop.azurecr.io", "credential set"), others},
		"a cache that quotes Docker Hub": {burst(4, "nexus.corp", quotesHub, namesSecret),
			[]string{"give nexus.corp its own credentials", "Either it is a cache"}, []string{"put a pull-through cache", "let Pace", "treats them as anonymous"}},
		"the nodes' mirror": {burst(4, "docker.io", "unexpected status from HEAD request to https://mirror.corp/v2/acme/a/manifests/1?ns=docker.io: 429 Too Many Requests"),
			fixes("mirror.corp", "credentials for docker.io"), others},
		"a declared cache": {together(burst(4, harbor, bareGET), budgetWith(v1alpha1.PullBudgetSpec{Registry: "quay.io", UpstreamOf: []string{harbor}}, v1alpha1.AccountStatus{})),
			fixes(harbor, "credentials for quay.io"), others},
		"a registry's own limit": {burst(4, harbor, bareGET), []string{"put a pull-through cache"}, []string{"its own credentials"}},
	})
}

func TestPaceIsNotOfferedForASinglePull(t *testing.T) {
	t.Parallel()
	blame := []string{"other clients probably use up the rate limit"}
	pace := []string{"let Pace"}
	pulledFrom := func(host string) func(builder) {
		return func(b builder) {
			b.event("Pod", "shop", "gone", "Pulled", `Successfully pulled image "`+host+`/acme/b:1" in 1s (1s including waiting). Image size: 9 bytes.`, 2*time.Minute)
		}
	}
	checkIncidents(t, map[string]incident{
		"ECR Public":                   {burst(1, ecrAlias, bareGET), blame, append(pace, "declare the")},
		"Docker Hub":                   {burst(1, "docker.io", hubLimit), blame, pace},
		"two pods":                     {burst(2, ecrAlias, bareGET), pace, blame},
		"a pull succeeded":             {together(burst(1, ecrAlias, bareGET), pulledFrom(ecrAlias)), pace, blame},
		"a pull from an alias":         {together(burst(1, ecrAlias, bareGET), pulledFrom(ecrPublic)), pace, blame},
		"a pull from another registry": {together(burst(1, ecrAlias, bareGET), pulledFrom("quay.io")), blame, pace},
		"Events are incomplete":        {together(burst(1, ecrAlias, bareGET), func(b builder) { b.Cut[Pulled] = "only the newest" }), pace, blame},
		"another node has the image":   {together(burst(1, ecrAlias, bareGET), func(b builder) { b.runs("shop", "old", ecrAlias+"/acme/a:1", "node-1") }), pace, nil},
	})
}

func TestAKnownLimitIsOfferedForDeclaration(t *testing.T) {
	t.Parallel()
	none := []string{"declare the"}
	checkIncidents(t, map[string]incident{
		"ECR Public":   {burst(4, ecrPublic, rateExceeded), []string{"declare the published rate limit of public.ecr.aws (1 pull per 1s)", "First check which rate applies", "too low"}, nil},
		"nodes in AWS": {together(burst(12, ecrPublic, rateExceeded), inAWS), []string{"(10 pulls per 1s)"}, nil},
		"pull secrets": {burst(12, ecrPublic, rateExceeded, namesSecret), []string{"(10 pulls per 1s)"}, nil},
		"requests":     {burst(600, "acme.azurecr.io", bareGET), []string{"(5000 requests per 1m)"}, nil},
		"GitLab, whose numbers are for another host": {burst(600, "registry.gitlab.com", bareGET), nil, none},
		"a measured limit": {together(burst(4, "hub.corp", bareGET), measuredAt("hub.corp", 30)),
			[]string{"declare the measured rate limit of hub.corp (30 pulls per 1m)", "kubectl patch pullbudget found"}, nil},
		"a small burst measured too little": {together(burst(4, ecrPublic, rateExceeded), measuredAt(ecrPublic, 12)), []string{"(1 pull per 1s)"}, nil},
		"more was measured than published":  {together(burst(4, ecrPublic, rateExceeded), measuredAt(ecrPublic, 500)), []string{"(500 pulls per 1m)"}, nil},
		"already declared":                  {together(burst(4, ecrPublic, rateExceeded), declaredAt(ecrPublic, "")), nil, none},
		"a reported limit":                  {burst(4, "docker.io", hubLimit), nil, none},
		"only checks of present images": {together(burst(4, ecrPublic, rateExceeded, pullsAlways), func(b builder) {
			for _, n := range b.Nodes {
				b.runs("shop", "old", ecrPublic+"/acme/a:1", n.Name)
			}
		}), nil, none},
		"no number":                {burst(4, "quay.io", bareGET), nil, none},
		"too few pods to reach it": {burst(4, ecrPrivate, rateExceeded), nil, none},
		"a DaemonSet":              {burst(4, ecrPublic, rateExceeded, func(p *corev1.Pod) { owned(p, "DaemonSet", "agent") }), nil, none},
	})
}

// outcome is what a run of a replay cost.
type outcome struct {
	throttled int64
	seconds   float64
}

// replayOf simulates an incident, and returns the outcomes by the kind of fix. The run without a fix has the kind "".
func replayOf(t *testing.T, plant func(builder), limit *Limit) (view.DiagnosisReplay, map[string]outcome) {
	t.Helper()
	b := healthy()
	plant(b)
	d := Diagnose(b.Snapshot, Scope{}, limit)
	replay, runs := Replay(b.Snapshot, Scope{}, d, limit)
	if replay.Not != "" {
		t.Fatalf("the fixes were not simulated: %s", replay.Not)
	}
	kinds := slices.Concat([]string{""}, lists.Map(d.Fixes, func(f view.Fix) string { return f.Kind }))
	outcomes := map[string]outcome{}
	for _, run := range runs {
		result, err := simulate.Run(t.Context(), run.Scenario, simulate.Options{Now: time.Now})
		if err != nil {
			t.Fatal(err)
		}
		outcomes[kinds[run.Fix]] = outcome{result.Policies[0].Throttled, *result.Policies[0].MakespanSeconds}
	}
	return replay, outcomes
}

func TestFixesAreSimulatedWithTheKnownLimit(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		plant  func(builder)
		stated *Limit
		limit  string
		faster []string
	}{
		"published":          {burst(20, ecrPublic, rateExceeded), nil, "1 pull 1", []string{MakeSecret, Mirror, DeclareLimit}},
		"requests":           {burst(1500, "acme.azurecr.io", bareGET), nil, "5000 request 60", []string{Mirror, DeclareLimit}},
		"measured":           {together(burst(40, "hub.corp", bareGET), measuredAt("hub.corp", 10)), nil, "10 pull 60", []string{Mirror, DeclareLimit}},
		"stated in requests": {burst(40, "quay.io", bareHEAD, pullsAlways), &Limit{Pulls: 20, Window: time.Second, CountsRequests: true}, "20 request 1", []string{Mirror, DeclareLimit}},
		"stated":             {burst(20, "ghcr.io", ghcrLimit), &Limit{Pulls: 2, Window: time.Second}, "2 pull 1", []string{Mirror, DeclareLimit}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			replay, outcomes := replayOf(t, tc.plant, tc.stated)
			if got := fmt.Sprint(replay.Limit, " ", replay.Unit, " ", replay.WindowSeconds); got != tc.limit {
				t.Errorf("the limit, unit and window are %s, want %s", got, tc.limit)
			}
			alone := outcomes[""]
			for _, kind := range tc.faster {
				if got, ran := outcomes[kind]; !ran || got.seconds >= alone.seconds || got.throttled >= alone.throttled {
					t.Errorf("%s gives %+v (simulated: %t), want less than %+v", kind, got, ran, alone)
				}
			}
			if got := outcomes[DeclareLimit].throttled; got > alone.throttled/10 {
				t.Errorf("the declared limit leaves %d of %d 429s, want at most a tenth", got, alone.throttled)
			}
		})
	}
}

func TestADeclarationRunsOneCommand(t *testing.T) {
	t.Parallel()
	b := healthy()
	together(burst(4, "hub.corp", bareGET), measuredAt("hub.corp", 30))(b)
	const want = `patch pullbudget found --type merge -p {"spec":{"limit":{"source":"Fixed","pulls":30,"window":"1m"}}}` + "\n"
	if got := paste(t, b.change(DeclareLimit), "true"); got != want {
		t.Errorf("the fix runs %q, want %q", got, want)
	}
}

// A CI runner deletes each pod after its first failure.
func TestThrottlingIsOverOnlyAfterAPullHasSucceeded(t *testing.T) {
	t.Parallel()
	gaveUp := func(b builder) {
		for i := range 4 {
			b.event("Pod", "shop", fmt.Sprint("runner-ab12cd34-project-42-concurrent-", i), "Failed", `Failed to pull image "`+newImage+`": `+hubLimit, time.Duration(i+1)*time.Minute)
		}
	}
	pulled := func(image string, age time.Duration) func(builder) {
		return func(b builder) {
			b.event("Pod", "shop", "other", "Pulled", `Successfully pulled image "`+image+`" in 1s (1s including waiting). Image size: 9 bytes.`, age)
			b.Events[len(b.Events)-1].Type = corev1.EventTypeNormal
		}
	}
	unknown, over := []string{"not known to be over"}, []string{"WAS RATE LIMITED"}
	checkIncidents(t, map[string]incident{
		"no pull since":          {gaveUp, unknown, []string{over[0], "let Pace", "0 of 0"}},
		"a pull before":          {together(gaveUp, pulled(newImage, 10*time.Minute)), unknown, over},
		"a pull from elsewhere":  {together(gaveUp, pulled("ghcr.io/acme/a:1", time.Second)), unknown, over},
		"a pull since succeeded": {together(gaveUp, pulled(newImage, time.Second)), over, unknown},
	})
}
