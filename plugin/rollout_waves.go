package plugin

import (
	"context"
	"fmt"
	"strconv"

	"github.com/spf13/pflag"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
)

// waveFlags are the flags of `rollout` that set the annotations for waves.
type waveFlags struct {
	size, canary int32
	// given has the values of the flags on the command line, by annotation.
	given map[string]int32
}

func (f *waveFlags) add(flags *pflag.FlagSet) {
	flags.Int32Var(&f.size, "wave-size", 0, "let at most `N` nodes pull at a time; sets the annotation "+v1alpha1.AnnotationWaveSize+", and 0 removes it")
	flags.Int32Var(&f.canary, "canary", 0, "let `N` pods pull before the others start; sets the annotation "+v1alpha1.AnnotationCanary+", and 0 removes it")
}

func (f *waveFlags) parse(flags *pflag.FlagSet, target cluster.Target) error {
	f.given = map[string]int32{}
	if flags.Changed("wave-size") {
		f.given[v1alpha1.AnnotationWaveSize] = f.size
	}
	if flags.Changed("canary") {
		f.given[v1alpha1.AnnotationCanary] = f.canary
	}
	switch {
	case f.size < 0 || f.canary < 0:
		return cli.Usagef("--wave-size and --canary must not be negative")
	case len(f.given) > 0 && target.Kind == cluster.Rollout:
		return cli.Usagef("the steps of an Argo Rollout are its waves, so it takes neither --wave-size nor --canary")
	}
	return nil
}

// limit reports whether the flags ask for waves.
func (f *waveFlags) limit() bool { return f.size > 0 || f.canary > 0 }

// annotate sets the annotations on an object, and writes nothing.
func (f *waveFlags) annotate(object metav1.Object) {
	annotations := object.GetAnnotations()
	for key, count := range f.given {
		if count == 0 {
			delete(annotations, key)
			continue
		}
		if annotations == nil {
			annotations = map[string]string{}
		}
		annotations[key] = strconv.Itoa(int(count))
	}
	object.SetAnnotations(annotations)
}

// setWaves writes the annotations of a workload whose template stays as it is. Tools that manage a workload leave annotations alone
// which their source does not have.
func (o *rolloutOptions) setWaves(ctx context.Context, c *cluster.Cluster) error {
	object, err := cluster.GetObject(ctx, c.Client, c.Namespace, o.Target)
	if err != nil {
		return err
	}
	if o.dry.On() {
		o.s.Notef("dry run: nothing was changed")
		return nil
	}
	before := object.DeepCopyObject().(client.Object)
	o.waves.annotate(object)
	if err := c.Client.Patch(ctx, object, client.MergeFrom(before), client.FieldOwner(cluster.FieldManager)); err != nil {
		return fmt.Errorf("setting the waves of %s: %w", o.Target, err)
	}
	o.findRegistries(ctx, c.Client, workload.PodsIn(object))
	return nil
}
