package gate

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// earlier reads the objects in a file. Those of Karpenter, whose types are not known here, are unstructured.
func earlier(t *testing.T, file string) (all []client.Object) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, document := range strings.Split(string(text), "\n---\n")[1:] {
		u := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), &u.Object); err != nil {
			t.Fatal(err)
		}
		typed, err := scheme.Scheme.New(u.GroupVersionKind())
		if err != nil {
			all = append(all, u)
			continue
		}
		if err := yaml.UnmarshalStrict([]byte(document), typed); err != nil {
			t.Fatal(err)
		}
		all = append(all, typed.(client.Object))
	}
	return all
}

// Who upgrades during a hold gets back all that the first version changed.
func TestWhatTheFirstVersionHeldIsGivenBack(t *testing.T) {
	t.Parallel()
	objects := earlier(t, "testdata/earlier.yaml")
	if len(objects) != 14 {
		t.Fatalf("%d objects, want 7 pairs", len(objects))
	}
	mark := v1alpha1.ReleaseMark{Decision: "d1", Time: time.Date(2026, 3, 1, 12, 5, 0, 0, time.UTC), Reason: "Failsafe"}
	for i := 0; i < len(objects); i += 2 {
		want, held := objects[i], objects[i+1]
		let := held.DeepCopyObject().(client.Object)
		if pool, ok := held.(*unstructured.Unstructured); ok {
			ResumeDisruption(pool)
			pool.SetAnnotations(nil)
			let = pool
		} else if !Lift(let, mark) || let.GetLabels()[v1alpha1.LabelHeld] != "" {
			t.Errorf("%T %s stays held", held, held.GetName())
		}
		for how, got := range map[string]client.Object{"cleaned": held, "let go, then cleaned": let} {
			Clean(got)
			if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("%s, %s (-want +got):\n%s", held.GetName(), how, diff)
			}
		}
	}
}

// The release marks of the first version can still be read.
func TestWhatTheFirstVersionLetGo(t *testing.T) {
	t.Parallel()
	p := &corev1.Pod{}
	p.Annotations = map[string]string{v1alpha1.AnnotationRelease: `{"decision":"5c1e","time":"2026-03-01T12:01:00Z","reason":"Budget","cost":[{"account":"docker.io/anonymous","units":1}]}`}
	if got, want := ReleasedAt(p), time.Date(2026, 3, 1, 12, 1, 0, 0, time.UTC); !got.Equal(want) {
		t.Errorf("let go at %v, want %v", got, want)
	}
}

func TestMarksOnJobsCanBeRead(t *testing.T) {
	t.Parallel()
	for mark, want := range map[string]Saved{
		`{"suspend":false}`: {Suspend: new(false)},
		`{"activeDeadlineSeconds":40,"deadline":87040,"heldSince":"2026-03-01T12:00:00Z"}`: {
			ActiveDeadlineSeconds: new(int32(40)), Deadline: new(int32(87040)), HeldSince: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC),
		},
	} {
		job := &batchv1.Job{}
		job.Annotations = map[string]string{v1alpha1.AnnotationSaved: mark}
		got, _ := SavedOf(job)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", mark, diff)
		}
	}
}
