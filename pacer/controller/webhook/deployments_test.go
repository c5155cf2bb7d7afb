package webhook

import (
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

func pausing(s *v1alpha1.PacePolicySpec) { s.DeleteFirst = v1alpha1.PauseRollout }

func resumed(d *appsv1.Deployment) { d.Spec.Paused = false }

func TestAWriteIsAdmittedWithTheFieldsOfAHold(t *testing.T) {
	t.Parallel()
	const leader = "system:serviceaccount:pullpace-system:pacer"
	replicaSet := func(tag string) *appsv1.ReplicaSet {
		rs := &appsv1.ReplicaSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web-" + tag,
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: "web", UID: "web", Controller: new(true)}}}}
		rs.Spec.Template = shop.Deployment(shop.Tag(tag)).Spec.Template
		rs.Spec.Template.Labels = map[string]string{appsv1.DefaultDeploymentUniqueLabelKey: tag}
		return rs
	}
	cases := map[string]struct {
		old, next *appsv1.Deployment
		user      string
		objects   []client.Object
		stuck     bool // the controller completes no cycles
		policy    func(*v1alpha1.PacePolicySpec)
		want      string
		saved     bool // want a warning that the manifest was saved during a hold
	}{
		"created":                           {next: shop.Deployment(), want: shop.Imposed},
		"created out of a backup of a hold": {next: shop.HeldDeployment(), want: shop.Imposed, saved: true},
		"new template":                      {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2")), want: shop.Imposed},
		"no surge":                          {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2"), shop.Unavailable(1), shop.Surge(0)), want: "1 0 600"},
		"no surge in percent":               {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2"), shop.Surge("0%")), want: "25% 0% 600"},
		"deletes nothing first":             {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2"), shop.Unavailable(0)), want: `0 25% 2147483646 {"maxUnavailable":0,"maxSurge":"25%","progressDeadlineSeconds":600} held`},
		"has no deadline":                   {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2"), shop.Deadline(2147483647)), want: `0 25% 2147483647 {"maxUnavailable":"25%","maxSurge":"25%"} held`},
		"same template":                     {old: shop.Deployment(), next: shop.Deployment(shop.Unavailable(1)), want: "1 25% 600"},
		"goes back":                         {old: shop.Deployment(shop.Tag("v2")), next: shop.Deployment(), objects: []client.Object{replicaSet("v1"), replicaSet("v2")}, want: shop.Untouched},
		"goes on, with old sets there":      {old: shop.Deployment(shop.Tag("v2")), next: shop.Deployment(shop.Tag("v3")), objects: []client.Object{replicaSet("v1"), replicaSet("v2")}, want: shop.Imposed},
		"recreated":                         {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2"), shop.Recreate), want: "Recreate 600"},
		"no turn was completed":             {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2")), stuck: true, want: shop.Untouched},
		"image of no budget":                {old: shop.Deployment(), next: shop.Deployment(func(d *appsv1.Deployment) { d.Spec.Template.Spec.Containers[0].Image = "ghcr.io/a/b" }), want: shop.Untouched},
		"vital":                             {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2"), func(d *appsv1.Deployment) { d.Spec.Template.Spec.PriorityClassName = "system-node-critical" }), want: shop.Untouched},
		"shadow":                            {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2")), policy: func(s *v1alpha1.PacePolicySpec) { s.Mode = v1alpha1.Shadow }, want: shop.Untouched},
		"off":                               {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2")), policy: func(s *v1alpha1.PacePolicySpec) { s.Mode = v1alpha1.Off }, want: shop.Untouched},
		"never, deletes first":              {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2")), policy: func(s *v1alpha1.PacePolicySpec) { s.DeleteFirst = v1alpha1.NeverHold }, want: shop.Untouched},
		"cannot be, deadline":               {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2"), shop.MinReady(600)), want: shop.Untouched},
		"cannot be, both bounds zero":       {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2"), shop.Unavailable(0), shop.Surge("0%")), want: "0 0% 600"},
		"cannot be, no number":              {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2"), shop.Unavailable("a%")), want: "a% 25% 600"},

		"paused: new template":                              {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2")), policy: pausing, want: shop.Paused},
		"paused: nothing is deleted by a first":             {next: shop.Deployment(), policy: pausing, want: shop.Imposed},
		"paused: nothing is deleted first":                  {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2"), shop.Unavailable(0)), policy: pausing, want: `0 25% 2147483646 {"maxUnavailable":0,"maxSurge":"25%","progressDeadlineSeconds":600} held`},
		"paused: by its user before":                        {old: shop.Deployment(), next: shop.Deployment(shop.Tag("v2"), func(d *appsv1.Deployment) { d.Spec.Paused = true }), policy: pausing, want: `0 25% 2147483646 paused {"maxUnavailable":"25%","maxSurge":"25%","progressDeadlineSeconds":600} held`},
		"paused: nothing said":                              {old: shop.PausedDeployment(), next: shop.PausedDeployment(shop.MinReady(3)), policy: pausing, want: shop.Paused},
		"paused: replaced as a whole":                       {old: shop.PausedDeployment(), next: shop.Deployment(shop.Unavailable(1)), policy: pausing, want: strings.Replace(shop.Paused, "25%", "1", 1)},
		"paused: another template":                          {old: shop.PausedDeployment(), next: shop.PausedDeployment(shop.Tag("v2")), policy: pausing, want: shop.Paused},
		"paused: a person resumes it":                       {old: shop.PausedDeployment(), next: shop.PausedDeployment(resumed), policy: pausing, want: `25% 25% 2147483646 {"progressDeadlineSeconds":600} held`},
		"paused: the leader resumes it":                     {user: leader, old: shop.PausedDeployment(), next: shop.PausedDeployment(func(d *appsv1.Deployment) { gate.Ask(d, gate.OverPause, nil) }), want: `25% 25% 2147483646 {"progressDeadlineSeconds":600} held`},
		"paused: the leader gives all back":                 {user: leader, old: shop.PausedDeployment(), next: shop.PausedDeployment(func(d *appsv1.Deployment) { gate.Ask(d, gate.OverAll, nil) }), want: shop.Untouched},
		"mid-hold: nothing said, as scale or a merge patch": {old: shop.HeldDeployment(), next: shop.HeldDeployment(func(d *appsv1.Deployment) { d.Spec.Replicas = new(int32(9)) }), want: shop.Imposed},
		"mid-hold: the same again, as an apply in a loop":   {old: shop.HeldDeployment(), next: shop.HeldDeployment(shop.Unavailable("25%"), shop.Deadline(600)), want: shop.Imposed},
		"mid-hold: another wish":                            {old: shop.HeldDeployment(), next: shop.HeldDeployment(shop.Unavailable(2), shop.Surge(3), shop.Deadline(900)), want: `0 3 2147483646 {"maxUnavailable":2,"maxSurge":3,"progressDeadlineSeconds":900} held`},
		"mid-hold: replaced as a whole":                     {old: shop.HeldDeployment(), next: shop.Deployment(shop.Unavailable(1)), want: `0 25% 2147483646 {"maxUnavailable":1,"maxSurge":"25%","progressDeadlineSeconds":600} held`},
		"mid-hold: surge wished away":                       {old: shop.HeldDeployment(), next: shop.HeldDeployment(shop.Surge(0)), want: `0 1 2147483646 {"maxUnavailable":"25%","maxSurge":0,"progressDeadlineSeconds":600} held`},
		"mid-hold: another template":                        {old: shop.HeldDeployment(), next: shop.HeldDeployment(shop.Tag("v2")), want: shop.Imposed},
		"mid-hold: another template, no turn":               {old: shop.HeldDeployment(), next: shop.HeldDeployment(shop.Tag("v2")), stuck: true, want: shop.Imposed},
		"mid-hold: undo, annotations are those of a set":    {old: shop.HeldDeployment(shop.Tag("v2")), next: shop.HeldDeployment(func(d *appsv1.Deployment) { d.Annotations = map[string]string{"theirs": "kept"} }), objects: []client.Object{replicaSet("v1")}, want: shop.Imposed},
		"mid-hold: undo to a set with a stale copy":         {old: shop.HeldDeployment(shop.Tag("v2")), next: shop.HeldDeployment(shop.Remembers(`{"maxUnavailable":7,"progressDeadlineSeconds":7}`)), want: shop.Imposed},
		"mid-hold: to Recreate":                             {old: shop.HeldDeployment(), next: shop.HeldDeployment(shop.Recreate), want: "Recreate 600"},
		"mid-hold: a person edits what is remembered":       {old: shop.HeldDeployment(), next: shop.HeldDeployment(shop.Remembers(`{"maxUnavailable":7}`)), want: shop.Imposed},
		"mid-hold: a person asks in our name":               {old: shop.HeldDeployment(), next: shop.HeldDeployment(func(d *appsv1.Deployment) { gate.Ask(d, gate.OverAll, nil) }), want: shop.Imposed},
		"mid-hold: what cannot be is left to be refused":    {old: shop.HeldDeployment(), next: shop.HeldDeployment(shop.MinReady(700)), want: "25% 25% 600"},
		"mid-hold: junk is kept for the turn":               {old: shop.HeldDeployment(shop.Remembers("[")), next: shop.HeldDeployment(), want: "0 25% 2147483646 [ held"},
		"after the bounds: only the deadline stays imposed": {old: shop.HeldDeployment(followed(gate.OverStrategy, 700)), next: shop.HeldDeployment(followed(gate.OverStrategy, 700), shop.Unavailable(1)), want: `1 25% 700 {"progressDeadlineSeconds":600,"deadline":700} held`},
		"after the bounds: a new template":                  {old: shop.HeldDeployment(followed(gate.OverStrategy, 700)), next: shop.HeldDeployment(followed(gate.OverStrategy, 700), shop.Tag("v2")), want: shop.Imposed},
		"not held: undo to a set with a stale copy":         {old: shop.Deployment(shop.Tag("v2")), next: shop.Deployment(shop.Remembers(`{"maxUnavailable":7}`)), objects: []client.Object{replicaSet("v1")}, want: shop.Untouched},
		"the leader asks for the bounds":                    {user: leader, old: shop.HeldDeployment(), next: shop.HeldDeployment(func(d *appsv1.Deployment) { gate.Ask(d, gate.OverStrategy, new(int32(660))) }), want: `25% 25% 660 {"progressDeadlineSeconds":600,"deadline":660} held`},
		"the leader asks for all":                           {user: leader, old: shop.HeldDeployment(), next: shop.HeldDeployment(func(d *appsv1.Deployment) { gate.Ask(d, gate.OverAll, nil) }), want: shop.Untouched},
		"the failsafe restores":                             {user: "system:serviceaccount:pullpace-system:failsafe", old: shop.HeldDeployment(), next: shop.Deployment(), want: shop.Untouched},
		"an account of that name elsewhere is anybody's":    {user: "system:serviceaccount:pullpace-system-2:pacer", old: shop.HeldDeployment(), next: shop.HeldDeployment(func(d *appsv1.Deployment) { gate.Ask(d, gate.OverAll, nil) }), want: shop.Imposed},
		"somebody changed a field while admission was away": {user: leader, old: shop.HeldDeployment(shop.Deadline(900)), next: shop.HeldDeployment(shop.Deadline(900), func(d *appsv1.Deployment) { gate.Ask(d, gate.OverAll, nil) }), want: "25% 25% 900"},

		"saved in a hold: over one that is not held":            {old: shop.Deployment(), next: shop.HeldDeployment(), want: shop.Untouched, saved: true},
		"saved in a hold: over other wishes":                    {old: shop.Deployment(shop.Unavailable(3), shop.Deadline(900)), next: shop.HeldDeployment(), want: shop.Untouched, saved: true},
		"saved in a hold: over what was left of one":            {old: shop.Deployment(shop.Unavailable(0), shop.Deadline(gate.Lifted)), next: shop.HeldDeployment(), want: shop.Untouched, saved: true},
		"saved in a hold: and edited since":                     {old: shop.Deployment(), next: shop.HeldDeployment(shop.Unavailable(2)), want: "2 25% 600", saved: true},
		"saved in a hold: created where nothing is held":        {next: shop.HeldDeployment(), stuck: true, want: shop.Untouched, saved: true},
		"saved in a hold: with a newer image":                   {old: shop.Deployment(), next: shop.HeldDeployment(shop.Tag("v2")), want: shop.Imposed, saved: true},
		"saved in a hold: paused":                               {old: shop.Deployment(), next: shop.PausedDeployment(), want: shop.Untouched, saved: true},
		"saved in a hold: after the bounds":                     {old: shop.Deployment(), next: shop.HeldDeployment(followed(gate.OverStrategy, 700)), want: shop.Untouched, saved: true},
		"saved in a hold: over one that is held again":          {old: shop.HeldDeployment(followed(gate.OverStrategy, 700)), next: shop.HeldDeployment(), want: `25% 25% 700 {"progressDeadlineSeconds":600,"deadline":700} held`, saved: true},
		"saved in a hold: without its marks":                    {old: shop.Deployment(), next: shop.Deployment(shop.Unavailable(0), shop.Deadline(gate.Lifted)), want: "0 25% 600"},
		"saved in a hold: created without its marks":            {next: shop.Deployment(shop.Unavailable(0), shop.Deadline(gate.Lifted)), stuck: true, want: "0 25% 600"},
		"mid-hold: percent that says what is imposed is a wish": {old: shop.HeldDeployment(), next: shop.HeldDeployment(shop.Unavailable("0%")), want: `0 25% 2147483646 {"maxUnavailable":"0%","maxSurge":"25%","progressDeadlineSeconds":600} held`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := makeWebhook(t, append(tc.objects, shop.Namespace(nil))...)
			a.ControllerRuns = func() bool { return !tc.stuck }
			if tc.policy != nil {
				policy := shop.Policy()
				tc.policy(&policy.Spec)
				a.rule(t, shop.Budget(5), policy)
			}
			got, resp := shop.Write(t, admission.HandlerFunc(a.deployment), tc.user, tc.old, tc.next)
			if shop.Fields(got) != tc.want {
				t.Errorf("got  %s\nwant %s", shop.Fields(got), tc.want)
			}
			if warned := len(resp.Warnings) > 0; warned != (name == "recreated" || tc.saved) {
				t.Errorf("warnings %q", resp.Warnings)
			}
			// The same write again changes nothing. A dry run comes before it, and some tools apply in a loop.
			if again, _ := shop.Write(t, admission.HandlerFunc(a.deployment), tc.user, got, got.DeepCopy()); shop.Fields(again) != shop.Fields(got) {
				t.Errorf("a second time: %s", shop.Fields(again))
			}
			if len(got.Spec.Template.Annotations)+len(got.Spec.Template.Labels) > 0 {
				t.Error("the template was changed")
			}
		})
	}
}

// followed does what the controller asked for and the webhook did.
func followed(over gate.Over, deadline int32) func(*appsv1.Deployment) {
	return func(d *appsv1.Deployment) {
		gate.Ask(d, over, &deadline)
		gate.ApplyRequest(d)
	}
}

func TestAdmissionLeavesDeploymentsThatItDoesNotUnderstand(t *testing.T) {
	t.Parallel()
	for name, req := range map[string]admissionv1.AdmissionRequest{
		"not JSON": {Object: runtime.RawExtension{Raw: []byte("{")}},
		"junk":     {Object: runtime.RawExtension{Raw: []byte(`{"spec":{"replicas":"many"}}`)}},
		"old junk": {Object: runtime.RawExtension{Raw: []byte(`{"spec":{}}`)}, OldObject: runtime.RawExtension{Raw: []byte(`{"spec":7}`)}},
		"bare":     {Object: runtime.RawExtension{Raw: []byte(`{}`)}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			resp := makeWebhook(t).deployment(t.Context(), admission.Request{AdmissionRequest: req})
			if !resp.Allowed || len(resp.Patches) > 0 {
				t.Errorf("answer %+v, want allowed as it is", resp)
			}
		})
	}
}
