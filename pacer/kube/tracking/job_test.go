package tracking

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// makeJob returns Job shop/seed, which runs three pods at once.
func makeJob(edit ...func(*batchv1.Job)) *batchv1.Job {
	j := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "seed", UID: "job", CreationTimestamp: metav1.NewTime(kubetest.Start)}}
	j.Spec.Parallelism, j.Spec.Completions = new(int32(3)), new(int32(3))
	j.Spec.Template.Spec.Containers = []corev1.Container{{Name: "app", Image: "acme/seed:1"}}
	for _, e := range edit {
		e(j)
	}
	return j
}

func within(seconds int64) func(*batchv1.Job) {
	return func(j *batchv1.Job) { j.Spec.ActiveDeadlineSeconds = &seconds }
}

func nobodys(p *corev1.Pod) { p.OwnerReferences = nil }

// ofJob makes the Job own a pod.
func ofJob(p *corev1.Pod) {
	p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: "seed", UID: "job", Controller: new(true)}}
}

// jobPod returns pod number i of the Job. It was made when the Job began, and is held for an hour.
func jobPod(i int, edit ...func(*corev1.Pod)) *corev1.Pod {
	return kubetest.Pod("", i, append([]func(*corev1.Pod){ofJob, func(p *corev1.Pod) {
		p.Name = fmt.Sprintf("seed-%d-x", i)
		p.UID, p.Labels, p.Annotations = types.UID(p.Name), nil, nil
		p.CreationTimestamp, p.Spec = metav1.NewTime(kubetest.Start), makeJob().Spec.Template.Spec
		gate.Hold(p, kubetest.Start, time.Hour)
	}}, edit...)...)
}

func letGo(p *corev1.Pod) { gate.Release(p, gate.ReleaseOptions{}) }

func TestWhichJobsHavePodsHeld(t *testing.T) {
	t.Parallel()
	ownedBy := func(kind string) func(*batchv1.Job) {
		return func(j *batchv1.Job) {
			j.OwnerReferences = []metav1.OwnerReference{{Kind: kind, Name: "owner", Controller: new(true)}}
		}
	}
	ofKueue := func(j *batchv1.Job) { j.Labels = map[string]string{"kueue.x-k8s.io/queue-name": "team"} }
	inSeries := func(j *batchv1.Job) { j.Spec.Completions = new(int32(30)) }
	otherScheduler := func(p *corev1.Pod) { p.Spec.SchedulerName = "other" }
	held := ruleset.Verdict{Hold: true, MaxHold: 24 * time.Hour}
	placed := ruleset.Verdict{Lead: true, MaxHold: 15 * time.Second, Reason: core.Excluded}
	notGated := ruleset.Verdict{Reason: core.Excluded}
	cases := map[string]struct {
		job  *batchv1.Job
		pod  *corev1.Pod
		want ruleset.Verdict
	}{
		"without a deadline":                     {makeJob(), jobPod(1, letGo), held},
		"without a deadline, of others":          {makeJob(ownedBy("JobSet")), jobPod(1, letGo), held},
		"without a deadline, but of Kueue":       {makeJob(ofKueue), jobPod(1, letGo), notGated},
		"with a deadline":                        {makeJob(within(600)), jobPod(1, letGo), placed},
		"with a deadline, of a CronJob":          {makeJob(within(600), ownedBy("CronJob")), jobPod(1, letGo), placed},
		"with a deadline, of Kueue":              {makeJob(within(600), ofKueue), jobPod(1, letGo), notGated},
		"with a deadline, of another scheduler":  {makeJob(within(600)), jobPod(1, letGo, otherScheduler), notGated},
		"with a short deadline":                  {makeJob(within(40)), jobPod(1, letGo), notGated},
		"with a deadline for ten rounds of pods": {makeJob(within(600), inSeries), jobPod(1, letGo), notGated},
		"that could not be read":                 {nil, jobPod(1, letGo), notGated},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rules := mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, kubetest.Policy("default"))
			got := rules.Judge(ruleset.Case{Pod: tc.pod, Job: tc.job, Namespace: kubetest.Namespace("shop")})
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("verdict (-want +got):\n%s", diff)
			}
		})
	}
}

func TestPodsOfAJobAreHeldOneByOne(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Job(kubetest.Start, makeJob())
	groups := groupsOf(append(tr.Pod(kubetest.Start, jobPod(1)), tr.Pod(kubetest.Start, jobPod(2))...))
	if len(groups) != 1 || groups[0].Whole || groups[0].Workload != "Job/shop/seed" {
		t.Fatalf("groups %+v, want one of Job/shop/seed whose pods need not go together", groups)
	}
	if held := tr.HeldPods(groups[0].ID); len(held) != 2 {
		t.Fatalf("%d pods are held, want 2", len(held))
	}
}

func TestPodsOfAJobWithADeadlineTakeTheLaneOfRepairs(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		before, after *batchv1.Job // seen before and after the pods
		want          engine.Lane
	}{
		"no deadline":               {before: makeJob(), after: makeJob(), want: engine.LaneNormal},
		"a deadline":                {before: makeJob(within(600)), want: engine.LaneRepair},
		"the pods are seen first":   {after: makeJob(within(600)), want: engine.LaneRepair},
		"a deadline is added":       {before: makeJob(), after: makeJob(within(600)), want: engine.LaneRepair},
		"a short deadline is added": {before: makeJob(), after: makeJob(within(40)), want: engine.LaneRepair},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := makeTracker(t)
			if tc.before != nil {
				tr.Job(kubetest.Start, tc.before)
			}
			groups := groupsOf(tr.Pod(kubetest.Start, jobPod(1)))
			tr.Pod(kubetest.Start, jobPod(2))
			if tc.after != nil {
				groups = append(groups, groupsOf(tr.Job(kubetest.Start, tc.after))...)
			}
			last := groups[len(groups)-1]
			if held := len(tr.HeldPods(last.ID)); last.Lane != tc.want || held != 2 {
				t.Errorf("%d pods are in lane %q, want 2 in %q", held, last.Lane, tc.want)
			}
			if freed := tr.Freed(); len(freed) > 0 {
				t.Errorf("%d pods are released without a choice of their node", len(freed))
			}
		})
	}
}

func TestOrdersForAJob(t *testing.T) {
	t.Parallel()
	order := v1alpha1.Order{By: "jane", Reason: "now", At: kubetest.Start.Add(time.Minute)}.String()
	marked := func(key string) func(*batchv1.Job) {
		return func(j *batchv1.Job) { j.Annotations = map[string]string{key: order} }
	}
	tr := makeTracker(t)
	tr.Job(kubetest.Start, makeJob())
	tr.Pod(kubetest.Start, jobPod(1))
	tr.Pod(kubetest.Start, jobPod(2))
	if groups := groupsOf(tr.Job(kubetest.Start, makeJob(marked(v1alpha1.AnnotationPaused)))); len(groups) != 1 || !groups[0].Paused {
		t.Errorf("groups %+v, want the one to be paused", groups)
	}
	overridden := 0
	for _, ev := range tr.Job(kubetest.Start, makeJob(marked(v1alpha1.AnnotationOverride))) {
		if ev.Override != nil {
			overridden++
		}
	}
	if overridden != 2 {
		t.Errorf("%d pods are overridden, want both", overridden)
	}
}
