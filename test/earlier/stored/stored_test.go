package stored

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/refusal"
)

// The recording sets these: see holdOneOfEachKind in test/e2e/nodes.
const (
	heldPods       = 3 // two of the Deployment, and one of the Job
	heldNodes      = 3
	ownUnavailable = 1
	ownDeadline    = 700
	spentPulls     = 8
)

// forEachCommit checks each commit's cluster in the middle of a hold.
func forEachCommit(t *testing.T, check func(t *testing.T, objects []client.Object)) {
	t.Helper()
	forEachFile(t, "testdata/*.yaml", check)
}

// forEachFile decodes some recordings. A field that today's types lack is an error.
func forEachFile(t *testing.T, pattern string, check func(t *testing.T, objects []client.Object)) {
	t.Helper()
	scheme := runtime.NewScheme()
	files, err := filepath.Glob(pattern)
	if err := errors.Join(err, clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil || len(files) == 0 {
		t.Fatalf("the recordings are %v: %v", files, err)
	}
	decoder := serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()
	for _, file := range files {
		t.Run(file, func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			var objects []client.Object
			for document := range bytes.SplitSeq(text, []byte("\n---\n")) {
				object, err := runtime.Decode(decoder, document)
				if err != nil {
					t.Fatal(err)
				}
				objects = append(objects, object.(client.Object))
			}
			check(t, objects)
		})
	}
}

// find returns the object of a kind whose name has a suffix.
func find[T client.Object](t *testing.T, objects []client.Object, suffix string) (found T) {
	t.Helper()
	for _, object := range objects {
		if typed, ok := object.(T); ok && strings.HasSuffix(object.GetName(), suffix) {
			return typed
		}
	}
	t.Fatalf("no %T is named *%s", found, suffix)
	return found
}

func TestHoldsKeepTheirDeadlinesAndCanBeEnded(t *testing.T) {
	t.Parallel()
	forEachCommit(t, func(t *testing.T, objects []client.Object) {
		policy := find[*v1alpha1.PacePolicy](t, objects, "default").Spec
		if policy.Mode != v1alpha1.Enforce || policy.Nodes == nil || !policy.Nodes.Hold {
			t.Errorf("the policy is %+v, want Enforce mode with node holds", policy)
		}
		want := map[string]int{"gated pods": heldPods, "nodes": heldNodes}
		if policy.PullFirst != nil {
			want["kept pods"] = 1
		}
		held := map[string]int{}
		for _, object := range objects {
			if !gate.Blocks(object) {
				continue
			}
			switch pod, isPod := object.(*corev1.Pod); {
			case !isPod:
				held["nodes"]++
			case gate.Kept(pod):
				held["kept pods"]++
			case pod.Labels["app"] == "web" || pod.Labels["app"] == "batch": // the number of pre-pull pods depends on the version
				held["gated pods"]++
			}
			if until := gate.HoldUntil(object); !until.After(object.GetCreationTimestamp().Time) {
				t.Errorf("the hold of %s ends at %s, before its creation", gate.Name(object), until)
			}
			if !gate.Lift(object, v1alpha1.ReleaseMark{Reason: string(core.Budget)}) || gate.Blocks(object) {
				t.Errorf("the hold of %s cannot be ended", gate.Name(object))
			}
		}
		if diff := cmp.Diff(want, held); diff != "" {
			t.Errorf("held (-want +got):\n%s", diff)
		}
	})
}

func TestWorkloadsGetTheirOwnFieldsBack(t *testing.T) {
	t.Parallel()
	forEachCommit(t, func(t *testing.T, objects []client.Object) {
		d := find[*appsv1.Deployment](t, objects, "web")
		hasOwnFields := func() bool {
			return d.Spec.Strategy.RollingUpdate.MaxUnavailable.IntValue() == ownUnavailable && *d.Spec.ProgressDeadlineSeconds == ownDeadline
		}
		if hasOwnFields() {
			t.Fatal("the Deployment was recorded without an override")
		}
		if !gate.Restore(d) || !hasOwnFields() {
			t.Errorf("the Deployment is restored to %s and a deadline of %d", d.Spec.Strategy.RollingUpdate, *d.Spec.ProgressDeadlineSeconds)
		}
		saved, _ := gate.SavedOf(find[*batchv1.Job](t, objects, "batch"))
		if saved.ActiveDeadlineSeconds == nil || *saved.ActiveDeadlineSeconds != ownDeadline {
			t.Errorf("the Job has saved %s, want its deadline of %d", saved, ownDeadline)
		}
	})
}

func TestAnnotationsAreReadWhole(t *testing.T) {
	t.Parallel()
	readers := map[string]func(client.Object) fmt.Stringer{
		v1alpha1.AnnotationSaved: func(o client.Object) fmt.Stringer {
			saved, _ := gate.SavedOf(o)
			return saved
		},
		v1alpha1.AnnotationRelease: func(o client.Object) fmt.Stringer {
			mark, _ := v1alpha1.ParseReleaseMark(o.GetAnnotations()[v1alpha1.AnnotationRelease])
			return mark
		},
		v1alpha1.AnnotationDeletion: func(o client.Object) fmt.Stringer {
			mark, _ := gate.DeletionOf(o.(*corev1.Pod))
			return mark
		},
		v1alpha1.AnnotationPaused: func(o client.Object) fmt.Stringer {
			order, _ := v1alpha1.ParseOrder(o.GetAnnotations()[v1alpha1.AnnotationPaused])
			return order
		},
		refusal.Annotation: func(o client.Object) fmt.Stringer {
			return refusal.Parse(o.GetAnnotations()[refusal.Annotation])
		},
	}
	check := func(t *testing.T, objects []client.Object) {
		compared := 0
		for _, object := range objects {
			for key, text := range object.GetAnnotations() {
				read := readers[key]
				if read == nil {
					continue
				}
				compared++
				var stored, rewritten map[string]json.RawMessage
				err := errors.Join(json.Unmarshal([]byte(text), &stored), json.Unmarshal([]byte(read(object).String()), &rewritten))
				if err != nil || !cmp.Equal(stored, rewritten) {
					t.Errorf("%s of %s is %s, and is read as %s (%v)", key, gate.Name(object), text, read(object), err)
				}
			}
		}
		if compared == 0 {
			t.Error("no annotation was compared")
		}
	}
	forEachCommit(t, check)
	forEachFile(t, "testdata/*/*.yaml", check)
}

func TestAccountsKeepWhatWasSpentAndMeasured(t *testing.T) {
	t.Parallel()
	forEachCommit(t, func(t *testing.T, objects []client.Object) {
		var spent core.Units
		for _, bucket := range find[*v1alpha1.PullBudget](t, objects, "-spent").States()[0].Spent {
			spent += bucket.Units
		}
		// Pace cannot verify a declared limit, so it may have counted more than the registry.
		if spent < spentPulls {
			t.Errorf("%d units are spent, want at least %d", spent, spentPulls)
		}
		silent := find[*v1alpha1.PullBudget](t, objects, "-silent")
		stored, restored := silent.Status.Accounts[0].Learned, silent.States()[0].Learned
		if restored == nil || restored.Strain != feedback.StrainThrottled || restored.InFlight != int(stored.MaxInFlight) || !restored.Since.Equal(stored.Since.Time) {
			t.Errorf("the measured limit %+v is restored as %+v", stored, restored)
		}
	})
}
