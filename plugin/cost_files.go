package plugin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/manifest"
	"github.com/pullpace/pace/plugin/plan/importer"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/report"
)

// priceFiles prices what the files tell alone: the images, and the pulls if each pod starts on a node that lacks them.
func (o *costOptions) priceFiles() error {
	files := o.manifests.Reader.Result(*o.s.Flags.Namespace)
	if err := o.SetImages(lists.Map(files.Workloads, importer.WorkloadFromFile)...); err != nil {
		return err
	}
	cost := filesCost(files)
	exceeds := slices.ContainsFunc(cost.Registries, func(r view.FilesRegistry) bool { return r.OverLimit != "" })
	if exceeds {
		cost.Next = o.manifests.PlanCommand()
	}
	err := cli.Show(o.s, o.out, cost, view.FilesCostPage)
	return cli.ExitIf(cmp.Or(err, o.manifests.Err()), exceeds, cli.ExitUnknown)
}

func filesCost(files manifest.Result) view.FilesCost {
	byHost := filesRegistries{}
	objects, images := map[string]bool{}, map[core.Image]bool{}
	withLogin := map[string]int64{}
	var unknown []string
	for _, w := range files.Workloads {
		d := w.Description
		objects[d.Namespace+"/"+string(d.Kind)+"/"+d.Name] = true // the pods of one object may be several workloads
		unknown = append(unknown, w.Unknown()...)
		byHost.addUnpriced(w.Unpriced)
		for _, pull := range inspect.Pulls(&d.Template.Spec) {
			r := byHost.of(pull.Host)
			if !images[pull.Image] {
				images[pull.Image] = true
				r.Images = append(r.Images, string(pull.Image))
			}
			pods := int64(d.Replicas)
			if d.Kind.RunsOnEachNode() {
				pods = 1 // at least
				r.EachNode++
				r.EachNodeImages = append(r.EachNodeImages, string(pull.Image))
			} else {
				r.Pulls += pods
			}
			if pull.Host == r.Registry && files.Surroundings.MayLogIn(d.Namespace, &d.Template.Spec, pull.Host) {
				withLogin[r.Registry] += pods
			}
		}
	}
	byHost.addUnpriced(files.Unpriced)
	for _, r := range byHost {
		r.EachNodeImages = lists.Distinct(r.EachNodeImages)
		r.OverLimit = overLimit(*r, withLogin[r.Registry], files.Surroundings.Budgets)
	}
	return view.FilesCost{
		Workloads:  len(objects),
		Images:     len(images),
		Registries: lists.Map(slices.Sorted(maps.Keys(byHost)), func(host string) view.FilesRegistry { return *byHost[host] }),
		Unknown:    lists.Distinct(append(unknown, files.LeftOut...)),
		More:       files.More,
	}
}

// overLimit says which limit the pulls from a registry may exceed, or nothing. Some of them are of pods with a pull secret.
func overLimit(r view.FilesRegistry, withLogin int64, budgets []v1alpha1.PullBudget) string {
	profile, all := registries.Of(r.Registry), r.Pulls+r.EachNode
	check := func(pulls int64, limit registries.Limit, whose string) string {
		if limit.Unit != registries.Pulls || pulls <= limit.Count {
			return ""
		}
		return fmt.Sprintf("up to %d pulls are needed, and %s allows %d per %s %s", pulls, r.Registry, limit.Count, report.Short(limit.Window), whose)
	}
	for _, b := range budgets {
		if declared := b.Spec.Limit; declared != nil && declared.Pulls > 0 && inspect.Host(b.Spec.Registry) == r.Registry {
			return check(all, registries.Limit{Count: int64(declared.Pulls), Unit: registries.Pulls, Window: declared.Window.Duration}, "by the PullBudget "+b.Name)
		}
	}
	return cmp.Or(check(all-withLogin, profile.Limit, "without credentials"), check(withLogin, profile.LoginLimit, "for a free account"))
}

// filesRegistries has what the files pull, by the host whose quota they use.
type filesRegistries map[string]*view.FilesRegistry

func (all filesRegistries) of(host string) *view.FilesRegistry {
	host = registries.QuotaHost(host)
	if all[host] == nil {
		all[host] = &view.FilesRegistry{Registry: host, Images: []string{}}
		profile := registries.Of(host)
		switch limit := profile.Limit; {
		case limit.Unit == registries.Pulls:
			all[host].Limit = limit.Count
			all[host].WindowSeconds = limit.Window.Seconds()
		case limit.Count > 0:
			all[host].RequestLimit = limit.String()
		case profile.LowLimit: // the vendor gives words, but no number
			all[host].RequestLimit = profile.Manual.Limits
		}
	}
	return all[host]
}

func (all filesRegistries) addUnpriced(images []manifest.Unpriced) {
	for _, u := range images {
		r := all.of(u.Registry)
		r.Unpriced = append(r.Unpriced, view.UnpricedImage{Image: u.Image, Where: u.Where})
	}
}
