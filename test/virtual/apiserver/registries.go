package apiserver

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	serverstorage "k8s.io/apiserver/pkg/server/storage"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/apis/core"
	kubeletclient "k8s.io/kubernetes/pkg/kubelet/client"
	admissionregistrationrest "k8s.io/kubernetes/pkg/registry/admissionregistration/rest"
	appsrest "k8s.io/kubernetes/pkg/registry/apps/rest"
	authorizationrest "k8s.io/kubernetes/pkg/registry/authorization/rest"
	batchrest "k8s.io/kubernetes/pkg/registry/batch/rest"
	coordinationrest "k8s.io/kubernetes/pkg/registry/coordination/rest"
	nodestorage "k8s.io/kubernetes/pkg/registry/core/node/storage"
	volumestorage "k8s.io/kubernetes/pkg/registry/core/persistentvolume/storage"
	claimstorage "k8s.io/kubernetes/pkg/registry/core/persistentvolumeclaim/storage"
	podstorage "k8s.io/kubernetes/pkg/registry/core/pod/storage"
	controllerstorage "k8s.io/kubernetes/pkg/registry/core/replicationcontroller/storage"
	corerest "k8s.io/kubernetes/pkg/registry/core/rest"
	"k8s.io/kubernetes/pkg/registry/core/service"
	eventsrest "k8s.io/kubernetes/pkg/registry/events/rest"
	policyrest "k8s.io/kubernetes/pkg/registry/policy/rest"
	rbacrest "k8s.io/kubernetes/pkg/registry/rbac/rest"
	resourcerest "k8s.io/kubernetes/pkg/registry/resource/rest"
	schedulingrest "k8s.io/kubernetes/pkg/registry/scheduling/rest"
	storagerest "k8s.io/kubernetes/pkg/registry/storage/rest"

	// These register their types in legacyscheme.
	_ "k8s.io/kubernetes/pkg/apis/admissionregistration/install"
	_ "k8s.io/kubernetes/pkg/apis/apps/install"
	_ "k8s.io/kubernetes/pkg/apis/authorization/install"
	_ "k8s.io/kubernetes/pkg/apis/autoscaling/install"
	_ "k8s.io/kubernetes/pkg/apis/batch/install"
	_ "k8s.io/kubernetes/pkg/apis/coordination/install"
	_ "k8s.io/kubernetes/pkg/apis/core/install"
	_ "k8s.io/kubernetes/pkg/apis/events/install"
	_ "k8s.io/kubernetes/pkg/apis/policy/install"
	_ "k8s.io/kubernetes/pkg/apis/rbac/install"
	_ "k8s.io/kubernetes/pkg/apis/resource/install"
	_ "k8s.io/kubernetes/pkg/apis/scheduling/install"
	_ "k8s.io/kubernetes/pkg/apis/storage/install"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// A provider makes the registries of an API group.
type provider interface {
	NewRESTStorage(serverstorage.APIResourceConfigSource, generic.RESTOptionsGetter) (genericapiserver.APIGroupInfo, error)
}

// servedResources enables the version v1 of every built-in group.
func servedResources() *serverstorage.ResourceConfig {
	config := serverstorage.NewResourceConfig()
	for _, version := range legacyscheme.Scheme.PrioritizedVersionsAllGroups() {
		if version.Version == "v1" {
			config.EnableVersions(version)
		}
	}
	return config
}

// newRegistries returns the registries of each group, by the paths of their resources.
func (s *Server) newRegistries(definitions []apiextensionsv1.CustomResourceDefinition) (map[schema.GroupVersion]map[string]rest.Storage, error) {
	loopback, err := kubernetes.NewForConfig(s.Config(context.Background(), Admin))
	if err != nil {
		return nil, fmt.Errorf("making the registries' client: %w", err)
	}
	options := storageOptions{server: s}
	groups := map[schema.GroupVersion]map[string]rest.Storage{}
	for _, p := range []provider{
		&corerest.GenericConfig{},
		admissionregistrationrest.RESTStorageProvider{Authorizer: s.authorizer(), DiscoveryClient: loopback.Discovery()},
		appsrest.StorageProvider{},
		authorizationrest.RESTStorageProvider{Authorizer: s.authorizer()},
		batchrest.RESTStorageProvider{},
		coordinationrest.RESTStorageProvider{},
		eventsrest.RESTStorageProvider{},
		policyrest.RESTStorageProvider{},
		rbacrest.RESTStorageProvider{Authorizer: s.authorizer()},
		resourcerest.RESTStorageProvider{Authorizer: s.authorizer(), NamespaceClient: loopback.CoreV1().Namespaces()},
		schedulingrest.RESTStorageProvider{},
		storagerest.RESTStorageProvider{},
	} {
		info, err := p.NewRESTStorage(servedResources(), options)
		if err != nil {
			return nil, fmt.Errorf("making the registries of %T: %w", p, err)
		}
		groups[schema.GroupVersion{Group: info.PrioritizedVersions[0].Group, Version: "v1"}] = info.VersionedResourcesStorageMap["v1"]
	}
	if err := s.addCoreRegistries(groups[corev1.SchemeGroupVersion], loopback); err != nil {
		return nil, err
	}
	groups[v1alpha1.GroupVersion()], err = newCustomRegistries(definitions, options)
	return groups, err
}

// addCoreRegistries adds those that kube-apiserver builds together with its allocators of addresses, which need etcd.
func (s *Server) addCoreRegistries(resources map[string]rest.Storage, loopback kubernetes.Interface) error {
	options := storageOptions{server: s}
	nodes, err := nodestorage.NewStorage(options, kubeletclient.KubeletClientConfig{}, nil)
	if err != nil {
		return fmt.Errorf("making the registry of nodes: %w", err)
	}
	pods, podsErr := podstorage.NewStorage(options, nodes.KubeletConnectionInfo, nil, loopback.PolicyV1(), s.authorizer())
	volumes, volumeStatus, volumesErr := volumestorage.NewREST(options)
	claims, claimStatus, claimsErr := claimstorage.NewREST(options)
	controllers, _, controllersErr := controllerstorage.NewREST(options)
	services := &genericregistry.Store{
		NewFunc:                  func() runtime.Object { return &core.Service{} },
		NewListFunc:              func() runtime.Object { return &core.ServiceList{} },
		DefaultQualifiedResource: core.Resource("services"), SingularQualifiedResource: core.Resource("service"),
		CreateStrategy: service.Strategy, UpdateStrategy: service.Strategy, DeleteStrategy: service.Strategy,
		TableConvertor: rest.NewDefaultTableConvertor(core.Resource("services")),
	}
	servicesErr := services.CompleteWithOptions(&generic.StoreOptions{RESTOptions: options})
	if err := errors.Join(podsErr, volumesErr, claimsErr, controllersErr, servicesErr); err != nil {
		return fmt.Errorf("making the registries of the core group: %w", err)
	}
	resources["nodes"] = nodes.Node
	resources["nodes/status"] = nodes.Status
	resources["pods"] = pods.Pod
	resources["pods/status"] = pods.Status
	resources["pods/binding"] = pods.Binding
	resources["pods/eviction"] = pods.Eviction
	resources["persistentvolumes"] = volumes
	resources["persistentvolumes/status"] = volumeStatus
	resources["persistentvolumeclaims"] = claims
	resources["persistentvolumeclaims/status"] = claimStatus
	resources["replicationcontrollers"] = controllers
	resources["services"] = services
	return nil
}

// storageOptions gives each registry a resourceStorage in place of etcd.
type storageOptions struct {
	server *Server
}

func (o storageOptions) GetRESTOptions(resource schema.GroupResource, _ runtime.Object) (generic.RESTOptions, error) {
	version := schema.GroupVersion{Group: resource.Group, Version: "v1"}
	mediaType := runtime.ContentTypeProtobuf
	if resource.Group == v1alpha1.Group {
		version = v1alpha1.GroupVersion()
		mediaType = runtime.ContentTypeJSON
	}
	info, _ := runtime.SerializerInfoForMediaType(legacyscheme.Codecs.SupportedMediaTypes(), mediaType) // both types are supported
	codec := legacyscheme.Codecs.CodecForVersions(info.Serializer, info.Serializer, version, runtime.InternalGroupVersioner)
	return generic.RESTOptions{
		StorageConfig:           (&storagebackend.Config{Codec: codec}).ForResource(resource),
		ResourcePrefix:          "/" + resource.String(),
		EnableGarbageCollection: true,
		DeleteCollectionWorkers: 1,
		Decorator: func(_ *storagebackend.ConfigForResource, prefix string, _ func(runtime.Object) (string, error), newObject, _ func() runtime.Object,
			_ storage.AttrFunc, _ storage.IndexerFuncs, _ *cache.Indexers,
		) (storage.Interface, factory.DestroyFunc, error) {
			return &resourceStorage{database: o.server.database, prefix: prefix, codec: codec, newObject: newObject}, func() {}, nil
		},
	}, nil
}
