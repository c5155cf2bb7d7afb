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

	"github.com/pullpace/pace/internal/kube/kubetest"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/gate"
)

// makeJob returns Job shop/seed, which runs three pods at once and has a deadline.
func makeJob(edit ...func(*batchv1.Job)) *batchv1.Job {
	j := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "seed", UID: "job", CreationTimestamp: metav1.NewTime(kubetest.Start)}}
	j.Spec.Parallelism, j.Spec.Completions, j.Spec.ActiveDeadlineSeconds = new(int32(3)), new(int32(5)), new(int64(60))
	j.Spec.Template.Spec.Containers = []corev1.Container{{Name: "app", Image: "acme/seed:1"}}
	for _, e := range edit {
		e(j)
	}
	return j
}

func noDeadline(j *batchv1.Job) { j.Spec.ActiveDeadlineSeconds = nil }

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

func letGo(p *corev1.Pod) { gate.Release(p, gate.Letting{}) }

func TestWhichJobsHavePodsHeld(t *testing.T) {
	t.Parallel()
	ownedBy := func(kind string) func(*batchv1.Job) {
		return func(j *batchv1.Job) {
			j.OwnerReferences = []metav1.OwnerReference{{Kind: kind, Name: "owner", Controller: new(true)}}
		}
	}
	managedBy := func(who string) func(*batchv1.Job) { return func(j *batchv1.Job) { j.Spec.ManagedBy = &who } }
	ofKueue := func(j *batchv1.Job) { j.Labels = map[string]string{"kueue.x-k8s.io/queue-name": "team"} }
	cases := map[string]struct {
		job  *batchv1.Job
		want bool
	}{
		"with a deadline":                  {makeJob(), true},
		"of a CronJob":                     {makeJob(ownedBy("CronJob")), true},
		"of the controller of Jobs":        {makeJob(managedBy("kubernetes.io/job-controller")), true},
		"whose deadline others may set":    {makeJob(ownedBy("JobSet")), false},
		"of another controller":            {makeJob(managedBy("example.com/multikueue")), false},
		"of Kueue":                         {makeJob(ofKueue), false},
		"without a deadline":               {makeJob(noDeadline), true},
		"without a deadline, of others":    {makeJob(noDeadline, ownedBy("JobSet")), true},
		"without a deadline, but of Kueue": {makeJob(noDeadline, ofKueue), false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rules := mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, kubetest.Policy("default"))
			c := ruleset.Case{Pod: jobPod(1, letGo), Job: tc.job, Namespace: kubetest.Namespace("shop")}
			want := ruleset.Verdict{Reason: core.Excluded}
			if tc.want {
				want = ruleset.Verdict{Hold: true, MaxHold: 24 * time.Hour}
			}
			if diff := cmp.Diff(want, rules.Judge(c)); diff != "" {
				t.Errorf("verdict (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(want, rules.JudgeJob(c)); diff != "" {
				t.Errorf("by its template (-want +got):\n%s", diff)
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

func TestJobsWhoseDeadlineIsToBeWritten(t *testing.T) {
	t.Parallel()
	lengthened := func(j *batchv1.Job) { gate.Lengthen(j, kubetest.Start, kubetest.Start.Add(time.Hour)) }
	given := func(j *batchv1.Job) {
		lengthened(j)
		gate.EndHolds(j, kubetest.Start.Add(time.Minute))
	}
	suspended := func(j *batchv1.Job) { gate.Suspend(j, kubetest.Start, time.Hour) }
	over := func(j *batchv1.Job) {
		j.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobComplete, Status: corev1.ConditionTrue}}
	}
	hour := kubetest.Start.Add(time.Hour)
	cases := map[string]struct {
		job   *batchv1.Job
		pods  []*corev1.Pod
		after time.Duration
		want  *workload.DueJob // without its Job
	}{
		"a pod is held":                       {job: makeJob(), pods: []*corev1.Pod{jobPod(1), jobPod(2, letGo)}, want: &workload.DueJob{Since: kubetest.Start, Until: hour}},
		"none is":                             {job: makeJob(), pods: []*corev1.Pod{jobPod(1, letGo)}},
		"no deadline runs":                    {job: makeJob(noDeadline), pods: []*corev1.Pod{jobPod(1)}},
		"it is long enough":                   {job: makeJob(lengthened), pods: []*corev1.Pod{jobPod(1)}},
		"a pod is held long beyond its bound": {job: makeJob(lengthened), pods: []*corev1.Pod{jobPod(1)}, after: 2 * time.Hour, want: &workload.DueJob{Since: kubetest.Start, Until: kubetest.Start.Add(2 * time.Hour)}},
		"the last pod went":                   {job: makeJob(lengthened), pods: []*corev1.Pod{jobPod(1, letGo)}, want: &workload.DueJob{Until: kubetest.Start}},
		"that is written":                     {job: makeJob(given), pods: []*corev1.Pod{jobPod(1, letGo)}},
		"it ended after that":                 {job: makeJob(given, over), want: &workload.DueJob{Until: kubetest.Start}},
		"another pod is held after that":      {job: makeJob(given), pods: []*corev1.Pod{jobPod(1)}, want: &workload.DueJob{Since: kubetest.Start, Until: hour}},
		"it ended at once":                    {job: makeJob(lengthened, over), want: &workload.DueJob{Until: kubetest.Start}},
		"it was held as a whole":              {job: makeJob(suspended), want: &workload.DueJob{Until: kubetest.Start}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := makeTracker(t)
			tr.Job(kubetest.Start, tc.job)
			for _, p := range tc.pods {
				tr.Pod(kubetest.Start, p)
			}
			var want []workload.DueJob
			if tc.want != nil {
				tc.want.Job = tc.job
				want = []workload.DueJob{*tc.want}
			}
			if diff := cmp.Diff(want, tr.DueJobs(kubetest.Start.Add(tc.after))); diff != "" {
				t.Errorf("due (-want +got):\n%s", diff)
			}
			if tr.JobGone("shop", "seed"); len(tr.DueJobs(kubetest.Start.Add(tc.after))) != 0 {
				t.Error("something is due of a Job that is gone")
			}
		})
	}
}

func TestHoldsEndWithinADeadlineThatStays(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Job(kubetest.Start, makeJob())
	bounds := func(events []engine.Event) (out []time.Duration) {
		for _, p := range podsOf(events) {
			out = append(out, p.HoldUntil.Sub(kubetest.Start))
		}
		return out
	}
	if diff := cmp.Diff([]time.Duration{time.Hour}, bounds(tr.Pod(kubetest.Start, jobPod(1)))); diff != "" {
		t.Errorf("bound of a hold (-want +got):\n%s", diff)
	}
	half := []time.Duration{30 * time.Second} // of a minute
	if diff := cmp.Diff(half, bounds(tr.DeadlineStays(makeJob()))); diff != "" {
		t.Errorf("after a refusal (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(half, bounds(tr.Pod(kubetest.Start, jobPod(2)))); diff != "" {
		t.Errorf("of a pod that comes later (-want +got):\n%s", diff)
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
