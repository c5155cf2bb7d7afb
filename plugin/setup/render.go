// Package setup installs Pace in a cluster and removes it without a trace. It needs no running controller for that.
//
// It does nothing while Pace runs.
package setup

import (
	"cmp"
	"crypto/sha256"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
	appsv1 "k8s.io/api/apps/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/cli-runtime/pkg/printers"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/registry"
	"github.com/pullpace/pace/plugin/view"
)

// LabelVersion is on every object of an installation.
const LabelVersion = "app.kubernetes.io/version"

// AnnotationBudgets with the value "none" on the controller's Deployment says that Pace is to find no registries. The
// missing role does not tell: an installation of an earlier version lacks it too.
const AnnotationBudgets = v1alpha1.Group + "/budgets"

// Source says where the manifests are, and the names in them.
type Source struct {
	Files      fs.FS
	Base       string // the folder of a kustomize base; its first object is the namespace
	Image      string // the name of the controller's image
	Controller string // the name of the controller's Deployment
	NodeWaves  string // the file with the rights to hold nodes; it is not in the base
	Evictions  string // the name of the objects that give the right to evict pods
	Registries string // the name of the objects that give the right to make PullBudgets
	PrePulls   string // the name of the objects that give the right to create pre-pull pods
	Viewers    string // the name of the binding that lets users read PullBudgets
}

// Override is what an installation changes in the manifests.
type Override struct {
	Image             string // the controller's image; not together with Registry
	Registry          string // registry and path of the controller's image
	Digest            string // of the controller's image, unless Image is set; a copy has the same one
	Version           string // label app.kubernetes.io/version of every object
	Egress            Egress // how the controller's probes leave the cluster
	Trace             string // size of the trace that the controller keeps, as 64Mi; empty: none
	NodeWaves         bool   // adds the right to hold new nodes
	PauseDisruption   bool   // adds the right to limit Karpenter's disruptions
	KubeSystem        bool   // permits pulling first for DaemonSets in kube-system
	WithoutPacing     bool   // leaves out the webhooks and permissions that pulling first does not use
	WithoutEvictions  bool   // leaves out the right to evict pods
	WithoutRegistries bool   // leaves out the right to make PullBudgets
	WithoutPrePulls   bool   // leaves out the right to create pre-pull pods
	WithoutSelectors  bool   // leaves out the permission to list Services and PodDisruptionBudgets
	KeepViewers       bool   // leaves out the binding for viewers, so that the one in the cluster stays as it is
}

// omits reports whether an object of the manifests is left out.
func (o Override) omits(src Source, obj *unstructured.Unstructured) bool {
	switch obj.GetName() {
	case src.Evictions:
		return o.WithoutEvictions
	case src.Registries:
		return o.WithoutRegistries
	case src.PrePulls: // the admission policy of that name stays
		return o.WithoutPrePulls && obj.GroupVersionKind().Group == rbacv1.GroupName
	case manifests.Selectors:
		return o.WithoutSelectors || o.WithoutPrePulls
	case manifests.Replacements:
		return (o.WithoutEvictions || o.WithoutPrePulls) && obj.GroupVersionKind().Group == rbacv1.GroupName
	case manifests.Rollouts, manifests.PrePullCRD:
		return o.WithoutPacing
	case src.Viewers:
		return o.KeepViewers && obj.GetKind() == "ClusterRoleBinding"
	}
	return false
}

// Render returns the objects to apply, in this order.
func Render(src Source, o Override) ([]*unstructured.Unstructured, error) {
	var base struct {
		Resources []string
		Images    []struct{ NewTag string }
	}
	text, err := fs.ReadFile(src.Files, path.Join(src.Base, "kustomization.yaml"))
	if err == nil {
		err = yaml.Unmarshal(text, &base)
	}
	if err != nil {
		return nil, fmt.Errorf("reading the manifests: %w", err)
	}
	image, imageErr := o.image(src.Image, base.Images[0].NewTag)
	if o.NodeWaves { // else the controller may not write to nodes
		base.Resources = append(base.Resources, src.NodeWaves)
	}
	if o.PauseDisruption {
		base.Resources = append(base.Resources, manifests.DisruptionFile)
	}
	objects, err := src.read(base.Resources)
	if err := cmp.Or(imageErr, err); err != nil {
		return nil, err
	}
	objects = slices.DeleteFunc(objects, func(obj *unstructured.Unstructured) bool { return o.omits(src, obj) })
	if o.Egress != (Egress{}) { // second: after the namespace, before the Deployment that reads it
		config := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": egressName, "namespace": v1alpha1.Namespace},
			"data": map[string]any{"httpsProxy": o.Egress.HTTPSProxy, "noProxy": o.Egress.NoProxy, "authorities": o.Egress.Authorities},
		}}
		label(config, partOf, "pullpace")
		objects = slices.Insert(objects, 1, config)
	}
	// A label cannot have the "+" of v1.2.3+build.
	version := strings.ReplaceAll(o.Version, "+", "_")
	version = strings.TrimRight(version[:min(len(version), 63)], "-_.")
	for _, obj := range objects {
		label(obj, LabelVersion, version)
		if obj.GetKind() == "Deployment" {
			pods := &unstructured.Unstructured{Object: obj.Object["spec"].(map[string]any)["template"].(map[string]any)}
			label(pods, LabelVersion, version)
			o.changePods(pods, image, obj.GetName() == src.Controller)
			if o.WithoutRegistries && obj.GetName() == src.Controller {
				obj.SetAnnotations(map[string]string{AnnotationBudgets: "none"})
			}
		}
	}
	if o.KubeSystem {
		err = src.applyComponent(manifests.KubeSystemFile, objects)
	}
	if o.WithoutPacing && err == nil {
		err = src.applyComponent(manifests.WithoutPacingFile, objects)
	}
	return objects, err
}

func (s Source) read(files []string) (objects []*unstructured.Unstructured, err error) {
	for _, file := range files {
		text, err := fs.ReadFile(s.Files, path.Join(s.Base, file))
		if err != nil {
			return nil, fmt.Errorf("reading the manifests: %w", err)
		}
		for document := range strings.SplitSeq(string(text), "\n---\n") {
			obj := &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte(document), obj); err != nil {
				return nil, fmt.Errorf("reading %s: %w", file, err)
			}
			label(obj, partOf, "pullpace")
			objects = append(objects, obj)
		}
	}
	return objects, nil
}

func label(obj *unstructured.Unstructured, key, value string) {
	if value != "" {
		obj.SetLabels(labels.Merge(labels.Set{key: value}, obj.GetLabels()))
	}
}

// changePods sets image, trace and egress in the pod template of a Deployment.
func (o Override) changePods(pods *unstructured.Unstructured, image string, controller bool) {
	container := pods.Object["spec"].(map[string]any)["containers"].([]any)[0].(map[string]any)
	container["image"] = image
	if controller && o.Trace != "" {
		container["args"] = append(container["args"].([]any), "--trace="+o.Trace)
	}
	if controller && o.Egress != (Egress{}) { // pods read the ConfigMap when they start: a new hash makes new pods
		sum := sha256.Sum256([]byte(o.Egress.HTTPSProxy + "\n" + o.Egress.NoProxy + "\n" + o.Egress.Authorities))
		pods.SetAnnotations(map[string]string{v1alpha1.Group + "/egress": fmt.Sprintf("%x", sum[:6])})
	}
}

func (o Override) ValidateTrace() error {
	if o.Trace == "" {
		return nil
	}
	size, err := resource.ParseQuantity(o.Trace)
	switch {
	case err != nil:
		return fmt.Errorf("reading --trace: %q is not a size such as 64Mi", o.Trace)
	case size.Value() < 1<<20 || size.Value() > 256<<20: // with 5,000 nodes no more of 1 GiB is free
		return fmt.Errorf("reading --trace: %s is not between 1Mi and 256Mi", o.Trace)
	}
	return nil
}

// image returns the controller's image. base and tag are those in the manifests.
func (o Override) image(base, tag string) (string, error) {
	switch {
	case o.Image != "" && o.Registry != "":
		return "", errors.New("--image and --image-registry cannot be combined")
	case o.Image != "":
		ref, err := name.ParseReference(o.Image)
		if err != nil {
			return "", fmt.Errorf("reading --image: %w", err)
		}
		return ref.Name(), nil
	case o.Registry != "":
		base = strings.TrimSuffix(o.Registry, "/") + "/" + path.Base(base)
		if _, err := name.NewRepository(base); err != nil {
			return "", fmt.Errorf("reading --image-registry: %w", err)
		}
	}
	switch {
	case o.Digest != "":
		return base + "@" + o.Digest, nil
	case o.Version != "" && semver.Canonical(o.Version) == o.Version && !module.IsPseudoVersion(o.Version):
		tag = o.Version // a release built with `go install` does not know the digest
	}
	return base + ":" + tag, nil
}

// egressName is the name of the ConfigMap with the Egress.
const egressName = "pacer-egress"

// Egress says how the controller's probes leave the cluster. Its zero value stands for no proxy.
type Egress struct {
	HTTPSProxy, NoProxy string // as the environment variables HTTPS_PROXY and NO_PROXY
	Authorities         string // certificate authorities of registries, in PEM
}

// Validate returns an error if the controller could not use e.
func (e Egress) Validate() error {
	if e.HTTPSProxy == "" && e.NoProxy != "" {
		return errors.New("--no-proxy requires --https-proxy")
	}
	if _, err := registry.ParseProxy(e.HTTPSProxy, e.NoProxy); err != nil {
		return fmt.Errorf("reading --https-proxy: %w", err)
	}
	if e.Authorities == "" {
		return nil
	}
	if len(e.Authorities) > 96<<10 { // an environment variable can have 128 KiB
		return fmt.Errorf("reading --ca-bundle: it has %d bytes, and the maximum is 96 KiB; omit the CAs that the system already trusts", len(e.Authorities))
	}
	block, rest := pem.Decode([]byte(e.Authorities))
	if block == nil {
		return errors.New("reading --ca-bundle: it does not begin with a certificate in PEM format")
	}
	for ; block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			return fmt.Errorf("reading --ca-bundle: it contains a %q, which must not be stored in a ConfigMap", block.Type)
		}
	}
	return nil
}

// Object returns an object of one of Pace's kinds, without fields that only the API server sets.
func Object(kind, namespace, name string, spec any) *unstructured.Unstructured {
	obj := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	obj.SetGroupVersionKind(v1alpha1.GroupVersion().WithKind(kind))
	obj.SetNamespace(namespace)
	obj.SetName(name)
	return obj
}

// Print writes objects as one stream of YAML documents.
func Print(w io.Writer, objects []*unstructured.Unstructured) error {
	var documents printers.YAMLPrinter
	for _, obj := range objects {
		if err := documents.PrintObj(obj, w); err != nil {
			return fmt.Errorf("writing %s %s: %w", obj.GetKind(), obj.GetName(), err)
		}
	}
	return nil
}

func ImageOf(objects []*unstructured.Unstructured, deployment string) string {
	deployments, _ := Typed[appsv1.Deployment](objects, "Deployment") // the image is "" if there is an error
	for _, d := range deployments {
		if d.Name == deployment && len(d.Spec.Template.Spec.Containers) > 0 {
			return d.Spec.Template.Spec.Containers[0].Image
		}
	}
	return ""
}

// Typed returns the objects of some kinds as their Go type.
func Typed[T any](objects []*unstructured.Unstructured, kinds ...string) ([]T, error) {
	var out []T
	for _, obj := range objects {
		if !slices.Contains(kinds, obj.GetKind()) {
			continue
		}
		var typed T
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(obj.Object, &typed); err != nil {
			return out, fmt.Errorf("reading %s %s: %w", obj.GetKind(), obj.GetName(), err)
		}
		out = append(out, typed)
	}
	return out, nil
}

func LabelsOf(objects []*unstructured.Unstructured, namespace string) map[string]string {
	for _, obj := range objects {
		if obj.GetKind() == "Namespace" && obj.GetName() == namespace {
			return obj.GetLabels()
		}
	}
	return nil
}

func Permissions(objects []*unstructured.Unstructured) (view.Permissions, error) {
	var all view.Permissions
	roles, err := Typed[rbacv1.ClusterRole](objects, "ClusterRole", "Role") // both have the same fields
	for _, role := range roles {
		for _, rule := range role.Rules {
			var resources []string
			for _, resource := range rule.Resources {
				for _, group := range rule.APIGroups {
					full := strings.TrimSuffix(resource+"."+group, ".")
					if len(rule.ResourceNames) == 0 {
						resources = append(resources, full)
					}
					for _, name := range rule.ResourceNames {
						resources = append(resources, full+"/"+name)
					}
				}
			}
			for _, resource := range append(resources, rule.NonResourceURLs...) {
				all.Rules = append(all.Rules, view.Permission{Who: role.Name, Where: cmp.Or(role.Namespace, "cluster"), Resource: resource, Verbs: rule.Verbs})
			}
		}
	}
	return all, err
}
