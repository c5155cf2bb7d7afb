package apiserver

import (
	"context"
	"fmt"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/generic"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage/names"
	"k8s.io/kubernetes/pkg/api/legacyscheme"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// newCustomRegistries serves Pace's resources from their Go types. Of the definitions, it uses the names, the scope and the defaults.
func newCustomRegistries(definitions []apiextensionsv1.CustomResourceDefinition, options storageOptions) (map[string]rest.Storage, error) {
	if err := v1alpha1.AddToScheme(legacyscheme.Scheme); err != nil {
		return nil, fmt.Errorf("registering Pace's kinds: %w", err)
	}
	resources := map[string]rest.Storage{}
	for _, definition := range definitions {
		named := definition.Spec.Names
		strategy, err := newCustomStrategy(definition)
		if err != nil {
			return nil, fmt.Errorf("reading the schema of %s: %w", named.Kind, err)
		}
		resource := schema.GroupResource{Group: v1alpha1.Group, Resource: named.Plural}
		store := &genericregistry.Store{
			NewFunc: registerAsInternal(named.Kind), NewListFunc: registerAsInternal(named.ListKind),
			DefaultQualifiedResource:  resource,
			SingularQualifiedResource: schema.GroupResource{Group: v1alpha1.Group, Resource: named.Singular},
			CreateStrategy:            strategy, UpdateStrategy: strategy, DeleteStrategy: strategy,
			TableConvertor: rest.NewDefaultTableConvertor(resource),
		}
		if err := store.CompleteWithOptions(&generic.StoreOptions{RESTOptions: options}); err != nil {
			return nil, fmt.Errorf("making the registry of %s: %w", named.Plural, err)
		}
		status := *store
		strategy.updatesStatus = true
		status.UpdateStrategy = strategy
		resources[named.Plural] = store
		resources[named.Plural+"/status"] = statusRegistry{store: &status}
	}
	return resources, nil
}

// registerAsInternal makes the type of a kind its own internal version, and returns its constructor.
func registerAsInternal(kind string) func() runtime.Object {
	empty, err := legacyscheme.Scheme.New(v1alpha1.GroupVersion().WithKind(kind))
	utilruntime.Must(err)
	legacyscheme.Scheme.AddKnownTypes(schema.GroupVersion{Group: v1alpha1.Group, Version: runtime.APIVersionInternal}, empty)
	return empty.DeepCopyObject
}

// customStrategy keeps spec and status apart, counts generations, and applies defaults.
type customStrategy struct {
	runtime.ObjectTyper
	names.NameGenerator

	schema        *structuralschema.Structural
	namespaced    bool
	updatesStatus bool
}

func newCustomStrategy(definition apiextensionsv1.CustomResourceDefinition) (customStrategy, error) {
	var properties apiextensions.JSONSchemaProps
	err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(definition.Spec.Versions[0].Schema.OpenAPIV3Schema, &properties, nil)
	if err != nil {
		return customStrategy{}, err
	}
	structural, err := structuralschema.NewStructural(&properties)
	return customStrategy{
		ObjectTyper: legacyscheme.Scheme, NameGenerator: names.SimpleNameGenerator,
		schema: structural, namespaced: definition.Spec.Scope == apiextensionsv1.NamespaceScoped,
	}, err
}

func (s customStrategy) PrepareForCreate(_ context.Context, object runtime.Object) {
	fields := fieldsOf(object)
	delete(fields, "status")
	s.setFields(object, fields)
	object.(metav1.Object).SetGeneration(1)
}

func (s customStrategy) PrepareForUpdate(_ context.Context, object, old runtime.Object) {
	fields := fieldsOf(object)
	oldFields := fieldsOf(old)
	if s.updatesStatus {
		oldFields["status"] = fields["status"]
		s.setFields(object, oldFields)
		return
	}
	fields["status"] = oldFields["status"]
	s.setFields(object, fields)
	if !equality.Semantic.DeepEqual(fields["spec"], oldFields["spec"]) {
		object.(metav1.Object).SetGeneration(old.(metav1.Object).GetGeneration() + 1)
	}
}

func fieldsOf(object runtime.Object) map[string]any {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	utilruntime.Must(err)
	return fields
}

func (s customStrategy) setFields(object runtime.Object, fields map[string]any) {
	defaulting.Default(fields, s.schema)
	utilruntime.Must(runtime.SetZeroValue(object))
	utilruntime.Must(runtime.DefaultUnstructuredConverter.FromUnstructured(fields, object))
}

func (s customStrategy) NamespaceScoped() bool                                   { return s.namespaced }
func (customStrategy) AllowCreateOnUpdate(context.Context) bool                  { return false }
func (customStrategy) AllowUnconditionalUpdate(context.Context) bool             { return false }
func (customStrategy) Canonicalize(runtime.Object)                               {}
func (customStrategy) Validate(context.Context, runtime.Object) field.ErrorList  { return nil }
func (customStrategy) WarningsOnCreate(context.Context, runtime.Object) []string { return nil }
func (customStrategy) ValidateUpdate(_ context.Context, _, _ runtime.Object) field.ErrorList {
	return nil
}
func (customStrategy) WarningsOnUpdate(_ context.Context, _, _ runtime.Object) []string { return nil }

// statusRegistry offers only the verbs of a status subresource.
type statusRegistry struct {
	store *genericregistry.Store
}

func (r statusRegistry) New() runtime.Object { return r.store.New() }

func (statusRegistry) Destroy() {}

func (r statusRegistry) Get(ctx context.Context, name string, options *metav1.GetOptions) (runtime.Object, error) {
	return r.store.Get(ctx, name, options)
}

func (r statusRegistry) Update(ctx context.Context, name string, updated rest.UpdatedObjectInfo, validateCreate rest.ValidateObjectFunc,
	validateUpdate rest.ValidateObjectUpdateFunc, _ bool, options *metav1.UpdateOptions,
) (runtime.Object, bool, error) {
	return r.store.Update(ctx, name, updated, validateCreate, validateUpdate, false, options)
}
