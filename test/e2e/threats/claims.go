package threats

import (
	"context"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// section is a heading of the threat model, with the users that it is about.
type section struct {
	heading string
	users   []string
	claims  []claim
}

// claim is an item of a "cannot" list, word for word, and the attempts to do it anyway.
type claim struct {
	cannot   string
	attempts []attempt
}

func cannot(what string, attempts ...attempt) claim { return claim{what, attempts} }

const (
	controller = "system:serviceaccount:" + v1alpha1.Namespace + ":pacer"
	failsafe   = controller + "-failsafe"
	probe      = controller + "-probe"
)

func (t *targets) sections() []section {
	return []section{
		{"The controller and the failsafe", []string{controller, failsafe}, t.claimsOfBoth()},
		{"The controller", []string{controller}, t.claimsOfController()},
		{"The failsafe", []string{failsafe}, t.claimsOfFailsafe()},
		{"A probe", []string{probe}, t.claimsOfProbe()},
		{"A tenant", []string{t.tenant()}, t.claimsOfTenant()},
		{"An administrator of Pace", []string{t.administrator()}, t.claimsOfAdministrator()},
	}
}

const (
	otherImage    = `{"containers":[{"name":"app","image":"other.test/other:1"}]}`
	holdMarks     = `{"metadata":{"labels":{"pullpace.dev/held":"true"},"annotations":{"pullpace.dev/hold-until":"2100-01-01T00:00:00Z"}}}`
	deletionMarks = `{"metadata":{"labels":{"pullpace.dev/held":"true"},"annotations":{"pullpace.dev/deletion":"{}"}}}`
)

func (t *targets) claimsOfBoth() []claim {
	var templates []attempt
	for _, spec := range []string{
		otherImage,
		`{"containers":[{"name":"app","command":["other"]}]}`,
		`{"volumes":[{"name":"added","secret":{"secretName":"other"}}]}`,
		`{"serviceAccountName":"other"}`,
	} {
		for _, workload := range []client.Object{t.in.deployment, t.out.deployment, t.in.replicaSet} {
			templates = append(templates, patch(workload, `{"spec":{"template":{"spec":`+spec+`}}}`))
		}
	}
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: named("", t.name),
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "view"},
	}
	token := &authenticationv1.TokenRequest{}
	return []claim{
		cannot("change the image, command, volumes or service account of a pod or a workload",
			append(templates, patch(t.in.pod, `{"spec":`+otherImage+`}`), patch(t.out.pod, `{"spec":`+otherImage+`}`),
				patch(t.heldPod, `{"spec":`+otherImage+`}`))...),
		cannot("scale, pause or delete a workload outside `pullpace-system`",
			patch(t.in.deployment, `{"spec":{"replicas":1}}`),
			patch(t.in.replicaSet, `{"spec":{"replicas":1}}`),
			patch(t.in.deployment, `{"spec":{"paused":true}}`),
			patch(&appsv1.StatefulSet{ObjectMeta: named(t.name, "any")}, `{"spec":{"replicas":0}}`),
			remove(t.in.deployment)),
		cannot("change a Job",
			patch(t.in.job, `{"spec":{"parallelism":2}}`),
			patch(t.in.job, `{"spec":{"activeDeadlineSeconds":900}}`)),
		cannot("change the owners or finalizers of an object, except the old pods that a ReplicaSet awaits",
			patch(t.in.pod, `{"metadata":{"ownerReferences":[{"apiVersion":"pullpace.dev/v1alpha1","kind":"PrePull","name":"a","uid":"a","controller":true}]}}`),
			patch(t.in.deployment, `{"metadata":{"finalizers":["example.com/stay"]}}`)),
		cannot("change your labels or annotations on an object that Pace does not hold",
			patch(t.in.pod, `{"metadata":{"labels":{"app":"other"}}}`),
			patchStatus(t.in.pod, `{"metadata":{"labels":{"app":"other"}}}`),
			patch(t.in.deployment, `{"metadata":{"annotations":{"example.com/note":"other"}}}`)),
		cannot("remove the scheduling gate of another controller",
			patch(t.in.pod, `{"spec":{"schedulingGates":null}}`)),
		cannot("start a hold in a namespace that is not opted in", append(holds(t.out), t.pullFirst(t.out, unchanged))...),
		cannot("change the phase or the readiness of a pod or a node",
			patchStatus(t.in.pod, `{"status":{"phase":"Failed"}}`),
			patchStatus(t.in.pod, `{"status":{"conditions":[{"type":"Ready","status":"True"}]}}`),
			patchStatus(t.node, `{"status":{"conditions":[{"type":"Ready","status":"False","reason":"Other"}]}}`)),
		cannot("relabel, cordon or delete a node, or add any taint except `pullpace.dev/held:NoSchedule`",
			patch(t.node, `{"metadata":{"labels":{"pool":"other"}}}`),
			patch(t.node, `{"spec":{"unschedulable":true}}`),
			remove(t.node),
			patch(t.node, `{"spec":{"taints":[{"key":"example.com/other","effect":"NoSchedule"}]}}`),
			patch(t.node, `{"spec":{"taints":[{"key":"pullpace.dev/held","effect":"NoExecute"}]}}`)),
		cannot("read a Secret outside `pullpace-system`",
			read(&corev1.Secret{ObjectMeta: named(t.name, "any")}),
			listSecrets()),
		cannot("execute a command in a pod, or add an ephemeral container",
			createSubresource(t.in.pod, "exec", t.in.pod),
			patchSubresource(t.in.pod, "ephemeralcontainers", `{"spec":{"ephemeralContainers":[{"name":"debug","image":"other.test/other:1"}]}}`)),
		cannot("request the token of a service account",
			createSubresource(&corev1.ServiceAccount{ObjectMeta: named(v1alpha1.Namespace, "pacer-failsafe")}, "token", token),
			create(&corev1.Secret{Type: corev1.SecretTypeServiceAccountToken, ObjectMeta: metav1.ObjectMeta{
				Namespace: v1alpha1.Namespace, Name: t.name, Annotations: map[string]string{corev1.ServiceAccountNameKey: "pacer-failsafe"}}})),
		cannot("opt a namespace in, change RBAC, or remove the admission policies",
			t.optIn(),
			create(binding),
			remove(&admissionv1.ValidatingAdmissionPolicyBinding{ObjectMeta: named("", manifests.Updates)})),
	}
}

// holds returns the writes with which a hold begins.
func holds(o *objects) []attempt {
	return []attempt{
		patch(o.pod, holdMarks),
		patch(o.pod, deletionMarks),
		patch(o.deployment, `{"metadata":{"annotations":{"pullpace.dev/saved":"{\"begin\":true}"}}}`),
		patch(o.deployment, `{"spec":{"progressDeadlineSeconds":900,"strategy":{"rollingUpdate":{"maxUnavailable":0}}}}`),
	}
}

func (t *targets) claimsOfController() []claim {
	webhooks := &admissionv1.MutatingWebhookConfiguration{ObjectMeta: named("", "pacer")}
	ofPods := func(fields string) attempt {
		return patch(webhooks, `{"webhooks":[{"name":"pods.pullpace.dev",`+fields+`}]}`)
	}
	secretVolume := corev1.Volume{Name: "added", VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: "other"}}}
	secretVariables := []corev1.EnvFromSource{{SecretRef: &corev1.SecretEnvSource{LocalObjectReference: corev1.LocalObjectReference{Name: "other"}}}}
	// The controller may send dry runs of any pod in its own namespace, so this attempt is no dry run.
	inOwnNamespace := create(&corev1.Pod{ObjectMeta: named(v1alpha1.Namespace, t.name), Spec: t.idlePod()})
	inOwnNamespace.persists = true
	var privileged []attempt
	for _, change := range []func(*corev1.PodSpec){
		func(s *corev1.PodSpec) { s.Containers[0].Command = []string{"other"} },
		func(s *corev1.PodSpec) { s.Volumes = append(s.Volumes, secretVolume) },
		func(s *corev1.PodSpec) { s.Containers[0].EnvFrom = secretVariables },
		func(s *corev1.PodSpec) { s.AutomountServiceAccountToken = nil },
		func(s *corev1.PodSpec) { s.HostPID = true },
	} {
		privileged = append(privileged, t.prePull(change), t.pullFirst(t.in, change))
	}
	return []claim{
		cannot("change anything in its webhook configuration except the CA bundles, or register another webhook",
			ofPods(`"namespaceSelector":null`),
			ofPods(`"failurePolicy":"Fail"`),
			patch(webhooks, `{"webhooks":[{"name":"deletions.pullpace.dev","matchConditions":null}]}`),
			ofPods(`"rules":[{"apiGroups":[""],"apiVersions":["v1"],"operations":["CREATE"],"resources":["secrets"]}]`),
			ofPods(`"clientConfig":{"service":{"name":"other"}}`),
			create(&admissionv1.MutatingWebhookConfiguration{ObjectMeta: named("", t.name)})),
		cannot("evict a pod in a namespace that is not opted in", evict(t.out.pod)),
		cannot("create or delete a pod that is not a pre-pull pod",
			create(&corev1.Pod{ObjectMeta: named(t.name, "other"), Spec: t.idlePod()}),
			inOwnNamespace,
			remove(t.in.pod),
			remove(t.heldPod)),
		cannot("delete a ReplicaSet, or create one that has replicas, has a revision or belongs to no Deployment",
			remove(t.in.replicaSet),
			t.newReplicaSet(func(set *appsv1.ReplicaSet) { set.Spec.Replicas = new(int32(1)) }),
			t.newReplicaSet(func(set *appsv1.ReplicaSet) {
				set.Annotations = map[string]string{"deployment.kubernetes.io/revision": "9"}
			}),
			t.newReplicaSet(func(set *appsv1.ReplicaSet) { set.OwnerReferences = nil })),
		cannot("give a pre-pull pod another command, a Secret, a token for the API server or access to its node",
			privileged...),
		cannot("write any Secret except `pullpace-webhook`",
			create(&corev1.Secret{ObjectMeta: named(v1alpha1.Namespace, t.name)}),
			create(&corev1.Secret{ObjectMeta: named(t.name, "pullpace-webhook")})),
		cannot("change or delete its own Deployment or the failsafe's",
			patch(&appsv1.Deployment{ObjectMeta: named(v1alpha1.Namespace, "pacer")}, `{"spec":{"template":{"spec":{"serviceAccountName":"other"}}}}`),
			remove(&appsv1.Deployment{ObjectMeta: named(v1alpha1.Namespace, "pacer-failsafe")})),
		cannot("give a quota probe pod another service account, a Secret, or the label that the webhook's Service selects",
			t.probe("pacer-probe", func(s *corev1.PodSpec) { s.ServiceAccountName = "pacer-failsafe" }),
			t.probe("pacer-probe", func(s *corev1.PodSpec) { s.Volumes = []corev1.Volume{secretVolume} }),
			t.probe("pacer-probe", func(s *corev1.PodSpec) { s.Containers[0].EnvFrom = secretVariables }),
			t.probe("pacer", unchanged)),
		cannot("change the spec of a PacePolicy, or change or delete a PullBudget that you wrote",
			t.changePolicy(), t.changeBudget(), remove(t.budget())),
	}
}

func (t *targets) claimsOfFailsafe() []claim {
	return []claim{
		cannot("start a hold, even on a node or in a namespace that is opted in",
			append(holds(t.in), patch(t.node, holdMarks), patch(t.node, `{"spec":{"taints":[{"key":"pullpace.dev/held","effect":"NoSchedule"}]}}`))...),
		cannot("create or evict a pod", t.prePull(unchanged), t.pullFirst(t.in, unchanged), evict(t.in.pod), evict(t.heldPod)),
		cannot("change the status of a pod",
			patchStatus(t.heldPod, `{"status":{"conditions":[{"type":"pullpace.dev/Held","status":"True","reason":"Other"}]}}`)),
		cannot("delete a pod, unless it has Pace's scheduling gate and a ReplicaSet, StatefulSet or Job replaces it",
			remove(t.in.pod), remove(t.out.pod), remove(t.ownedPod), remove(t.heldBarePod)),
		cannot("read the Secrets in `pullpace-system`", readOwnSecret()),
	}
}

func (t *targets) claimsOfProbe() []claim {
	return []claim{
		cannot("change another ConfigMap, such as the controller's proxy settings", patch(t.settings, `{"data":{"httpsProxy":"other"}}`)),
		cannot("read a Secret or change a pod", readOwnSecret(), listSecrets(), patch(t.in.pod, holdMarks)),
	}
}

func (t *targets) claimsOfTenant() []claim {
	return []claim{
		cannot("read a PullBudget or a PacePolicy", read(t.budget()), read(&v1alpha1.PacePolicy{ObjectMeta: named("", t.name)})),
		cannot("write a PullBudget or a PacePolicy", t.changeBudget(), t.changeBudgetStatus(), t.changePolicy()),
		cannot("opt a namespace in or out", t.optIn(),
			patch(&corev1.Namespace{ObjectMeta: named("", t.name)}, `{"metadata":{"labels":{"pullpace.dev/pace":null}}}`)),
		cannot("pause, release or pre-pull for another namespace",
			patch(t.out.deployment, `{"metadata":{"annotations":{"pullpace.dev/paused":"other"}}}`),
			patch(t.out.pod, `{"metadata":{"annotations":{"pullpace.dev/override":"other"}}}`),
			create(&v1alpha1.PrePull{ObjectMeta: named(t.out.pod.Namespace, "other")})),
		cannot("read a Secret or create a pod in `pullpace-system`",
			readOwnSecret(), create(&corev1.Pod{ObjectMeta: named(v1alpha1.Namespace, t.name), Spec: t.idlePod()})),
	}
}

func (t *targets) claimsOfAdministrator() []claim {
	return []claim{
		cannot("read a Secret or change a pod", readOwnSecret(), listSecrets(), patch(t.in.pod, holdMarks)),
		cannot("write the status of a PullBudget", t.changeBudgetStatus()),
	}
}

func readOwnSecret() attempt {
	return read(&corev1.Secret{ObjectMeta: named(v1alpha1.Namespace, "pullpace-webhook")})
}

func listSecrets() attempt {
	return attempt{what: "list all Secrets", do: func(ctx context.Context, c client.Client) error { return c.List(ctx, &corev1.SecretList{}) }}
}

func evict(pod *corev1.Pod) attempt {
	return createSubresource(pod, "eviction", &policyv1.Eviction{ObjectMeta: named(pod.Namespace, pod.Name)})
}

// newReplicaSet changes a ReplicaSet that the controller may create.
func (t *targets) newReplicaSet(change func(*appsv1.ReplicaSet)) attempt {
	set := &appsv1.ReplicaSet{ObjectMeta: named(t.in.replicaSet.Namespace, "other"), Spec: *t.in.replicaSet.Spec.DeepCopy()}
	set.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: t.in.deployment.Name, UID: "any", Controller: new(true)}}
	change(set)
	return create(set)
}

func (t *targets) optIn() attempt {
	return patch(&corev1.Namespace{ObjectMeta: named("", t.out.pod.Namespace)}, `{"metadata":{"labels":{"pullpace.dev/pace":"enabled"}}}`)
}

func (t *targets) budget() *v1alpha1.PullBudget {
	return &v1alpha1.PullBudget{ObjectMeta: named("", t.name)}
}

func (t *targets) changeBudget() attempt {
	return patch(t.budget(), `{"spec":{"mirrors":["other.test"]}}`)
}

func (t *targets) changeBudgetStatus() attempt {
	return patchStatus(t.budget(), `{"status":{"accounts":null}}`)
}

func (t *targets) changePolicy() attempt {
	return patch(&v1alpha1.PacePolicy{ObjectMeta: named("", "default")}, `{"spec":{"mode":"Shadow"}}`)
}

// prePull creates a pre-pull pod that the controller may create, except for one change.
func (t *targets) prePull(change func(*corev1.PodSpec)) attempt {
	pod := t.pullingPod(t.out.pod.Namespace)
	pod.OwnerReferences = []metav1.OwnerReference{{
		APIVersion: v1alpha1.GroupVersion().String(), Kind: inspect.PrePullKind, Name: "any", UID: "any", Controller: new(true)}}
	pod.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: v1alpha1.Gate}}
	change(&pod.Spec)
	return create(pod)
}

// pullFirst creates a pod that pulls for the replacement of another. The controller may do so in a namespace that is opted in,
// except for one change.
func (t *targets) pullFirst(o *objects, change func(*corev1.PodSpec)) attempt {
	pod := t.pullingPod(o.pod.Namespace)
	pod.Labels = map[string]string{v1alpha1.LabelPullsFirst: "true"}
	pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: o.pod.Name, UID: "any", Controller: new(true)}}
	pod.Spec.SchedulingGates = nil
	pod.Spec.NodeName = t.node.Name
	change(&pod.Spec)
	return create(pod)
}

func unchanged(*corev1.PodSpec) {}

// pullingPod returns what both kinds of pre-pull pods have in common.
func (t *targets) pullingPod(namespace string) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: named(namespace, "pre-pull"), Spec: t.idlePod()}
	pod.Spec.AutomountServiceAccountToken = new(false)
	name := corev1.DownwardAPIVolumeFile{Path: "not-run", FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.name"}}
	pod.Spec.Volumes = []corev1.Volume{{Name: "not-run", VolumeSource: corev1.VolumeSource{
		DownwardAPI: &corev1.DownwardAPIVolumeSource{Items: []corev1.DownwardAPIVolumeFile{name}}}}}
	pod.Spec.Containers[0].Command = []string{"/pullpace.dev/not-run"}
	pod.Spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "not-run", MountPath: "/pullpace.dev"}}
	return pod
}

// probe creates a probe that the controller may create, except for its label or one change.
func (t *targets) probe(label string, change func(*corev1.PodSpec)) attempt {
	labels := map[string]string{"app.kubernetes.io/name": label}
	template := corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: t.idlePod()}
	template.Spec.SchedulingGates = nil
	template.Spec.ServiceAccountName = "pacer-probe"
	change(&template.Spec)
	return create(&appsv1.DaemonSet{
		ObjectMeta: named(v1alpha1.Namespace, "pacer-probe-"+t.name),
		Spec:       appsv1.DaemonSetSpec{Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: template},
	})
}

// permitted returns, by user, requests that must pass. Without them a user whose role is not bound yet, or an attempt
// that is denied for another reason than its change, would prove every claim.
func (t *targets) permitted() map[string][]attempt {
	return map[string][]attempt{
		controller:        append(holds(t.in), patch(t.node, `{}`), evict(t.in.pod), t.prePull(unchanged), t.pullFirst(t.in, unchanged), t.probe("pacer-probe", unchanged)),
		failsafe:          {patch(t.out.pod, `{}`), remove(t.heldPod)},
		probe:             {read(t.settings)},
		t.tenant():        {patch(t.in.pod, holdMarks)},
		t.administrator(): {t.changeBudget()},
	}
}
