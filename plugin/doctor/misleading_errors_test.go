package doctor

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

func TestALockoutIsNoRateLimit(t *testing.T) {
	t.Parallel()
	const (
		docker = `Error response from daemon: Head "https://registry-1.docker.io/v2/acme/web/manifests/2.0": toomanyrequests: too many failed login attempts for username or IP address`
		crio   = `initializing source docker://IMAGE: unable to retrieve auth token: invalid username/password: toomanyrequests: too many failed login attempts for username or IP address`
		jfrog  = `reading manifest 1 in acme.jfrog.io/web: unknown: This request is blocked due to recurrent request failures, please try again in 4 second(s)`
	)
	want := []string{"NOT RATE LIMITING", "sends a wrong password", "locked out", "correct that password"}
	never := []string{"let Pace", "Suggested fixes", "throttling", "is public", "may be the last"}
	checkIncidents(t, map[string]incident{
		"Docker":            {allFail(docker, newImage), want, never},
		"CRI-O":             {allFail(crio, newImage, "docker.io/library/nginx:1.27"), want, never},
		"Artifactory":       {allFail(jfrog, "acme.jfrog.io/web:1"), want, never},
		"a pull secret":     {func(b builder) { b.uses(b.failsWith(docker, "hub"), "hub") }, append(want, "shop/hub"), never},
		"the sandbox image": {noSandbox(`failed to get sandbox image "docker.io/rancher/pause:3.6": ` + docker), want, never},
		"a limit on tokens": {allFail("failed to fetch oauth token: unexpected status: 429 Too Many Requests", newImage), []string{"RATE LIMITED"}, []string{"locked out"}},
	})
}

func TestAMissingSignatureIsNoMissingImage(t *testing.T) {
	t.Parallel()
	const (
		image   = "quay.io/acme/agent:v1.19"
		missing = "image verification failed: no valid signature found: bundle tag not found\nfailed to fetch .sig manifest: failed to decode manifest: httpReadSeeker: failed open: " +
			"content at https://quay.io/v2/acme/agent/manifests/sha256:3333333333333333333333333333333333333333333333333333333333333333 not found: not found"
	)
	want := []string{"class Policy", "the image exists, but the node's check of its signature failed"}
	never := []string{"does not have", "push the image", "may be the last"}
	checkIncidents(t, map[string]incident{
		"containerd":             {allFail(missing, image), append(want, "kubelet error image verification failed"), never},
		"nodes have copies":      {allFail(missing, webImage), want, never},
		"CRI-O":                  {allFail("SignatureValidationFailed: Source image rejected: Signature for identity a is not accepted", image), want, never},
		"a verifier plugin":      {allFail("image verifier bindir blocked pull of IMAGE for reason: verifier v rejected image (exit code 1): no signatures found", image), want, never},
		"a forbidden registry":   {allFail("Source image rejected: Running image docker://IMAGE is rejected by policy.", image), want[:1], want[1:]},
		"the registry's policy":  {allFail("412 Precondition Failed: the image signature is missing", image), want[:1], want[1:]},
		"an image of signatures": {allFail(notFound, "quay.io/acme/signature:1"), []string{"class NotFound"}, want},
	})
}

// lists lets a node report an image, with a digest as containerd does after an import.
func (b builder) lists(node int, image string) {
	names := []string{inspect.RepositoryOf(core.Image(image)) + "@sha256:" + strings.Repeat("a", 64), image}
	b.Nodes[node-1].Status.Images = append(b.Nodes[node-1].Status.Images, corev1.ContainerImage{Names: names})
}

func TestACopyOnANodeDoesNotMakeAnImagePublic(t *testing.T) {
	t.Parallel()
	const local = "docker.io/library/shop-orchestrator:a1b2c3d"
	imported := func(image, message string, node int, then ...func(builder, *corev1.Pod)) func(builder) {
		return func(b builder) {
			b.lists(node, image)
			p := b.waits("shop", "orchestrator", image, "node-1", strings.ReplaceAll(message, "IMAGE", image))
			for _, change := range then {
				change(b, p)
			}
		}
	}
	always := func(_ builder, p *corev1.Pod) { p.Spec.Containers[0].ImagePullPolicy = corev1.PullAlways }
	ranBefore := func(b builder, p *corev1.Pod) { b.runs("shop", "other", p.Spec.Containers[0].Image, "node-1") }
	wasPulled := func(b builder, _ *corev1.Pod) {
		b.event("Pod", "shop", "gone", "Pulled", `Successfully pulled image "`+local+`" in 1s (1s including waiting)`, 30*time.Minute)
		b.Events[len(b.Events)-1].Source.Host = "node-2"
	}
	public := []string{"is public", "status page"}
	starts := []string{"next try"}
	checkIncidents(t, map[string]incident{
		"imported since":          {imported(local, hubDenies, 1), []string{"name has no registry", "next try starts the pod", "fix wait"}, append(public, "Suggested fixes")},
		"imported elsewhere":      {imported(local, hubDenies, 2), []string{"name has no registry", "export it on node-2"}, append(public, starts...)},
		"the policy Always":       {imported(local, hubDenies, 1, always), []string{"set imagePullPolicy to IfNotPresent"}, append(public, starts...)},
		"a name with an owner":    {imported("docker.io/acme/web:dev", notFound, 1), []string{"has the image by now", "fix wait"}, nil},
		"a copy that did no good": {imported("docker.io/acme/web:dev", notFound, 1, ranBefore), []string{"class NotFound"}, starts},
		"a bare 403":              {imported(local, "403 Forbidden", 2), []string{"name lacks its registry"}, []string{"is public", "create a pull secret"}},
		"a well-known image":      {imported("docker.io/library/nginx:1.27", hubDenies, 2), public, starts},
		"pulled a while ago":      {imported(local, hubDenies, 2, wasPulled), public, starts},
	})
}

func TestABackOffWithoutAnErrorSaysHowToGetOne(t *testing.T) {
	t.Parallel()
	backsOff := func(then func(builder, *corev1.Pod)) func(builder) {
		return func(b builder) {
			p := b.waits("shop", "web", newImage, "node-1", "")
			p.CreationTimestamp = metav1.NewTime(now.Add(-22 * time.Hour))
			p.Status.ContainerStatuses[0].State.Waiting.Message = `Back-off pulling image "` + newImage + `"`
			then(b, p)
		}
	}
	unknown := []string{"does not recognise", "report it"}
	claims := append([]string{"NOT RATE LIMITING", "not because of"}, unknown...)
	left := []string{"no error is left to read"}
	checkIncidents(t, map[string]incident{
		"a Deployment":  {backsOff(func(builder, *corev1.Pod) {}), append(left, "PULLS FAILING", "`kubectl delete pod web-two-12 -n shop`"), claims},
		"a Job":         {backsOff(func(_ builder, p *corev1.Pod) { owned(p, "Job", "once") }), append(left, "--watch"), append(claims, "kubectl delete")},
		"a bare pod":    {backsOff(func(_ builder, p *corev1.Pod) { p.OwnerReferences = nil }), left, append(claims, "kubectl delete")},
		"unread Events": {backsOff(func(b builder, _ *corev1.Pod) { b.Unread[Events] = "forbidden" }), []string{"not all Events were read"}, append(claims, left...)},
		"a new error in an Event": {backsOff(func(b builder, p *corev1.Pod) {
			b.event("Pod", "shop", p.Name, "Failed", `Failed to pull image "`+newImage+`": the frobnicator is out of tune`, time.Minute)
		}), append(unknown, "frobnicator"), left},
		"beside a known error": {backsOff(func(b builder, _ *corev1.Pod) { allFail(notFound, "quay.io/acme/a:1")(b) }), append(left, "NOT RATE LIMITING"), unknown},
	})
}
