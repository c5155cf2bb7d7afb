package controller

import (
	"cmp"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

// rollingUpdate is a Deployment with maxSurge 0, whose only pod is kept on node b.
type rollingUpdate struct {
	bench      *bench
	set        *appsv1.ReplicaSet
	kept, next *corev1.Pod
}

func newRollingUpdate(t *testing.T, traits ...func(*corev1.PodSpec)) rollingUpdate {
	web, old := shop.Replacing(shop.Surge(0))
	web.Spec.Replicas = new(int32(1))
	old.Spec.Replicas = new(int32(0))
	u := rollingUpdate{set: shop.ReplicaSet("v2", 2)}
	u.set.Spec.Replicas = new(int32(1))
	u.next = gatedReplacement(u.set, 0)
	apply := func(spec *corev1.PodSpec) {
		for _, trait := range traits {
			trait(spec)
		}
	}
	apply(&web.Spec.Template.Spec)
	apply(&u.set.Spec.Template.Spec)
	apply(&u.next.Spec)
	u.kept = keptPod(web, old, 0, "b")
	apply(&u.kept.Spec)
	u.bench = pullFirstBench(t, 10, nil, web, old, u.set, u.kept, u.next)
	u.bench.runCycles(3)
	return u
}

const gracePeriod = 40 * time.Second

// terminate shows the kept pod as terminating until it is changed again. The fake API server knows no grace period.
func (u rollingUpdate) terminate(phase corev1.PodPhase) {
	b := u.bench
	pod := u.kept
	if pod.DeletionTimestamp == nil {
		*pod = *b.current(pod)
		b.deletePod(pod)
		pod.DeletionTimestamp = new(metav1.NewTime(b.clock.Now().Add(gracePeriod)))
	}
	pod.Status.Phase = phase
	b.cycle.feed.put(b.cached(pod.DeepCopy()), false)
	b.runCycles(2)
}

func (u rollingUpdate) wantStartOn(node string) {
	u.bench.t.Helper()
	if next := u.bench.current(u.next); gate.Gated(next) || next.Status.NominatedNodeName != node {
		u.bench.t.Errorf("the new pod: gated %t, nominated for %q, want it released to %q", gate.Gated(next), next.Status.NominatedNodeName, node)
	}
}

func (u rollingUpdate) wantWait(words string) {
	b := u.bench
	b.t.Helper()
	b.cycle.explainer.Flush(b.t.Context())
	next := b.current(u.next)
	for _, c := range next.Status.Conditions {
		if gate.Gated(next) && c.Type == v1alpha1.ConditionHeld && c.Reason == string(core.WaitingForOldPod) && strings.Contains(c.Message, words) {
			return
		}
	}
	b.t.Fatalf("the new pod: gated %t with the conditions %+v, want it to wait with %q", gate.Gated(next), next.Status.Conditions, words)
}

func hasHostPort(spec *corev1.PodSpec) {
	spec.Containers[0].Ports = []corev1.ContainerPort{{ContainerPort: 80, HostPort: 80}}
}

func hasClaim(spec *corev1.PodSpec) {
	source := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "data"}}
	spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: source}}
}

// fillsNode requests 10 of a node's 16 processors.
func fillsNode(spec *corev1.PodSpec) {
	spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("10")}
}

func avoidsSiblings(spec *corev1.PodSpec) {
	terms := []corev1.PodAffinityTerm{{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{}}}
	spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
}

func avoidsItsRevision(spec *corev1.PodSpec) {
	avoidsSiblings(spec)
	spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution[0].MatchLabelKeys = []string{appsv1.DefaultDeploymentUniqueLabelKey}
}

func TestANewPodStartsWhileTheOldOneExits(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		trait func(*corev1.PodSpec)
		node  string
	}{
		"a plain pod":    {func(*corev1.PodSpec) {}, "b"},
		"a volume":       {hasClaim, "b"},
		"a host port":    {hasHostPort, "a"},
		"anti-affinity":  {avoidsSiblings, "a"},
		"a full node":    {fillsNode, "a"},
		"matchLabelKeys": {avoidsItsRevision, "b"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u := newRollingUpdate(t, tc.trait)
			u.bench.wantPullers("during the hold", tc.node)
			u.wantWait(gate.HoldUntil(u.kept).UTC().Format(time.RFC3339))
			u.bench.kubelet(tc.node, "")
			u.terminate(corev1.PodRunning)
			u.wantStartOn(tc.node)
		})
	}
}

func TestANewPodWaitsForAnOldOneThatBlocksItsOnlyNode(t *testing.T) {
	t.Parallel()
	ends := map[string]func(rollingUpdate){
		"it has finished": func(u rollingUpdate) { u.terminate(corev1.PodSucceeded) },
		"it never exits":  func(u rollingUpdate) { u.bench.mustTake(gracePeriod + pullfirst.ExitsWithin) },
	}
	for obstacle, trait := range map[string]func(*corev1.PodSpec){"a host port": hasHostPort, "anti-affinity": avoidsSiblings, "a full node": fillsNode} {
		for name, end := range ends {
			t.Run(obstacle+", and "+name, func(t *testing.T) {
				t.Parallel()
				u := newRollingUpdate(t, trait, hasClaim)
				u.bench.kubelet("b", "")
				u.terminate(corev1.PodRunning)
				u.wantWait("shutting down")
				end(u)
				u.wantStartOn("b")
			})
		}
	}
}

// A ReplicaSet that is denied one deletion asks for another, and deletes whichever pod it likes once both are released.
func TestANewPodTakesTheFreeNodeWhicheverOldPodGoesFirst(t *testing.T) {
	t.Parallel()
	for first := range 2 {
		web, old := shop.Replacing(shop.Surge(0))
		shop.Unavailable(1)(web)
		old.Spec.Replicas = new(int32(1))
		u := rollingUpdate{set: shop.ReplicaSet("v2", 2)}
		u.set.Spec.Replicas = new(int32(1))
		u.next = gatedReplacement(u.set, 0)
		for _, spec := range []*corev1.PodSpec{&web.Spec.Template.Spec, &u.set.Spec.Template.Spec, &u.next.Spec} {
			avoidsSiblings(spec)
		}
		kept := []*corev1.Pod{keptPod(web, old, 0, "b"), keptPod(web, old, 1, "c")}
		for _, p := range kept {
			avoidsSiblings(&p.Spec)
		}
		u.kept = kept[first]
		u.bench = pullFirstBench(t, 10, nil, web, old, u.set, kept[0], kept[1], u.next)
		u.bench.runCycles(3)
		u.bench.wantPullers("during the holds", "a", "c")
		u.bench.kubelet("a", "")
		u.bench.kubelet("c", "")
		u.terminate(corev1.PodRunning)
		u.wantStartOn("a")
	}
}

func TestANewPodStartsIfAReleasedDeletionIsNeverRepeated(t *testing.T) {
	t.Parallel()
	u := newRollingUpdate(t)
	u.bench.kubelet("b", "")
	u.wantWait("about to be deleted")
	u.bench.mustTake(pullfirst.AskedWithin)
	if gate.Gated(u.bench.current(u.next)) {
		t.Error("the new pod is gated beyond its deadline")
	}
}

func TestAKeptPodThatFailsLosesItsMarksAndHoldsNoPodBack(t *testing.T) {
	t.Parallel()
	u := newRollingUpdate(t)
	b := u.bench
	b.kubelet("b", noSuchTag)
	u.wantWait("roll back")
	failed := b.current(u.kept)
	failed.Status.Phase = corev1.PodFailed
	b.updateStatus(failed)
	b.wantStates("after the pod has failed", []*corev1.Pod{failed}, "")
	b.wantPullers("after the pod has failed")
	if gate.Gated(b.current(u.next)) {
		t.Error("the new pod waits for a pod that has failed")
	}
}

func (b *bench) updateStatus(object client.Object) {
	b.t.Helper()
	if err := b.client.Status().Update(b.t.Context(), object); err != nil {
		b.t.Fatal(err)
	}
	b.see()
	b.runCycles(3)
}

func TestAReplicaSetThatBacksOffIsWokenOnceTheKeptPodHasGone(t *testing.T) {
	t.Parallel()
	u := newRollingUpdate(t)
	b := u.bench
	wasWritten := func() bool {
		before := u.set.ResourceVersion
		if err := b.client.Get(t.Context(), client.ObjectKeyFromObject(u.set), u.set); err != nil {
			t.Fatal(err)
		}
		return u.set.ResourceVersion != before
	}
	b.deletePod(u.next)
	wasWritten()
	u.set.Status = appsv1.ReplicaSetStatus{Conditions: []appsv1.ReplicaSetCondition{{Type: appsv1.ReplicaSetReplicaFailure, Status: corev1.ConditionTrue}}}
	b.updateStatus(u.set)
	b.kubelet("b", "")
	for _, step := range []struct {
		when  string
		do    func()
		woken bool
	}{
		{"while the old pod exits", func() { u.terminate(corev1.PodRunning) }, false},
		{"when it has exited", func() { u.terminate(corev1.PodSucceeded) }, true},
		{"while the ResourceQuota is behind", func() { b.mustTake(2 * time.Second) }, true},
		{"after its own longest back-off", func() { b.mustTake(1000 * time.Second) }, false},
	} {
		step.do()
		if woken := wasWritten(); woken != step.woken || u.set.Annotations[v1alpha1.AnnotationRelease] != "" {
			t.Errorf("%s: woken %t with the annotations %v, want %t and none of Pace", step.when, woken, u.set.Annotations, step.woken)
		}
	}
}

// Both pods run on node b, because a and c have joined later.
func TestARolloutPreparesOnlyANodeThatTheSkewAllows(t *testing.T) {
	t.Parallel()
	ofRevision := &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{
		{Key: appsv1.StatefulSetRevisionLabel, Operator: metav1.LabelSelectorOpIn, Values: []string{"v1"}},
	}}
	honor, ignore := corev1.NodeInclusionPolicyHonor, corev1.NodeInclusionPolicyIgnore
	const rack = "example.com/rack"
	overRacks := corev1.TopologySpreadConstraint{MaxSkew: 1, TopologyKey: rack}
	onlyB := map[string]string{"b": "1"}
	for name, tc := range map[string]struct {
		spread   corev1.TopologySpreadConstraint
		cordoned []string
		racks    map[string]string // by node
		selector map[string]string
		// want is the node that pulls, and prepared says that the replacement is sent there.
		want     string
		prepared bool
	}{
		"a skew of 1":          {spread: corev1.TopologySpreadConstraint{MaxSkew: 1}, want: "a", prepared: true},
		"a skew of 2":          {spread: corev1.TopologySpreadConstraint{MaxSkew: 2}, want: "b", prepared: true},
		"within a revision":    {spread: corev1.TopologySpreadConstraint{MaxSkew: 1, MatchLabelKeys: []string{appsv1.StatefulSetRevisionLabel}}, want: "b", prepared: true},
		"as the API stores it": {spread: corev1.TopologySpreadConstraint{MaxSkew: 1, LabelSelector: ofRevision}, want: "b", prepared: true},
		"cordoned nodes":       {spread: corev1.TopologySpreadConstraint{MaxSkew: 1}, cordoned: []string{"a", "c"}, want: "b"},
		"taints that it sees":  {spread: corev1.TopologySpreadConstraint{MaxSkew: 1, NodeTaintsPolicy: &honor}, cordoned: []string{"a", "c"}, want: "b", prepared: true},
		"over racks":           {spread: overRacks, racks: map[string]string{"a": "1", "b": "1", "c": "2"}, want: "c", prepared: true},
		"a node in no rack":    {spread: overRacks, racks: map[string]string{"b": "1", "c": "2"}, want: "c", prepared: true},
		"a single rack":        {spread: overRacks, racks: onlyB, want: "b", prepared: true},
		"too few racks":        {spread: corev1.TopologySpreadConstraint{MaxSkew: 1, TopologyKey: rack, MinDomains: new(int32(2))}, racks: onlyB, want: "b"},
		"a node selector":      {spread: corev1.TopologySpreadConstraint{MaxSkew: 1}, racks: onlyB, selector: map[string]string{rack: "1"}, want: "b", prepared: true},
		"an ignored selector":  {spread: corev1.TopologySpreadConstraint{MaxSkew: 1, NodeAffinityPolicy: &ignore}, racks: onlyB, selector: map[string]string{rack: "1"}, want: "b"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tc.spread.TopologyKey = cmp.Or(tc.spread.TopologyKey, corev1.LabelHostname)
			tc.spread.WhenUnsatisfiable = corev1.DoNotSchedule
			tc.spread.LabelSelector = cmp.Or(tc.spread.LabelSelector, &metav1.LabelSelector{})
			db := shop.StatefulSet()
			db.Spec.Template.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{tc.spread}
			db.Spec.Template.Spec.NodeSelector = tc.selector
			kept, next := keptPod(db, db, 1, "b"), gatedReplacement(db, 1)
			for _, pod := range []*corev1.Pod{kept, next} {
				pod.Spec.TopologySpreadConstraints = db.Spec.Template.Spec.TopologySpreadConstraints
				pod.Spec.NodeSelector = tc.selector
			}
			neighbour := shop.OutdatedPod(db, 0, "b") // the constraint counts it, but the replacement would leave a sibling in any case
			neighbour.OwnerReferences = nil
			b := pullFirstBench(t, 10, nil, db, neighbour)
			for _, node := range tc.cordoned {
				b.cordon(node, true)
			}
			for node, value := range tc.racks {
				rewrite(b, readyNode(node), func(n *corev1.Node) { metav1.SetMetaDataLabel(&n.ObjectMeta, rack, value) })
			}
			b.createPods(kept)
			b.runCycles(4)
			b.wantPullers("during the hold", tc.want)
			b.kubelet(tc.want, "")
			b.deletePod(kept)
			b.createPods(next)
			b.runCycles(2)
			if node := b.current(next).Status.NominatedNodeName; (node == tc.want) != tc.prepared {
				t.Errorf("the replacement is nominated for %q, want for %s: %t", node, tc.want, tc.prepared)
			}
		})
	}
}

// Two pods of a StatefulSet run on b. A volume claim may tie the replacement to b, which only the scheduler knows.
func TestAStatefulReplacementIsNotSentToItsSibling(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		volumes          []corev1.Volume
		pulls, nominated string
	}{
		"without a volume": {pulls: "a", nominated: "a"},
		"with a claim": {
			volumes: []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{}}}},
			pulls:   "b",
		},
	} {
		db := shop.StatefulSet()
		db.Spec.Template.Spec.Volumes = tc.volumes
		kept := keptPod(db, db, 1, "b")
		next := gatedReplacement(db, 1)
		kept.Spec.Volumes = tc.volumes
		next.Spec.Volumes = tc.volumes
		b := pullFirstBench(t, 10, nil, db, shop.OutdatedPod(db, 0, "b"), kept)
		b.runCycles(4)
		b.wantPullers(name, tc.pulls)
		b.kubelet(tc.pulls, "")
		b.deletePod(kept)
		b.createPods(next)
		b.runCycles(2)
		if pod := b.current(next); gate.Gated(pod) || pod.Status.NominatedNodeName != tc.nominated {
			t.Errorf("%s: the replacement is gated: %t, and nominated for %q; want it released to %q", name, gate.Gated(pod), pod.Status.NominatedNodeName, tc.nominated)
		}
	}
}
