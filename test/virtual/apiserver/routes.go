package apiserver

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/emicklei/go-restful/v3"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/discovery"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"sigs.k8s.io/structured-merge-diff/v6/typed"
)

// installRoutes returns the routes of all resources and of discovery.
func (s *Server) installRoutes(definitions []apiextensionsv1.CustomResourceDefinition) (http.Handler, error) {
	groups, err := s.newRegistries(definitions)
	if err != nil {
		return nil, err
	}
	container := restful.NewContainer()
	container.Router(restful.CurlyRouter{})
	addresses := discovery.DefaultAddresses{}
	root := discovery.NewRootAPIsHandler(addresses, legacyscheme.Codecs)
	equivalents := runtime.NewEquivalentResourceRegistry()
	for version, resources := range groups {
		if _, _, err := s.groupVersion(version, resources, equivalents).InstallREST(container); err != nil {
			return nil, fmt.Errorf("installing the routes of %s: %w", version, err)
		}
		if version.Group != "" {
			only := metav1.GroupVersionForDiscovery{GroupVersion: version.String(), Version: version.Version}
			root.AddGroup(metav1.APIGroup{Name: version.Group, Versions: []metav1.GroupVersionForDiscovery{only}, PreferredVersion: only})
		}
	}
	container.Add(root.WebService())
	container.Add(discovery.NewLegacyRootAPIHandler(addresses, legacyscheme.Codecs, "/api").WebService())
	return http.HandlerFunc(container.Dispatch), nil
}

func (s *Server) groupVersion(version schema.GroupVersion, resources map[string]rest.Storage, equivalents runtime.EquivalentResourceRegistry) *endpoints.APIGroupVersion {
	root := "/apis"
	if version.Group == "" {
		root = "/api"
	}
	scheme := legacyscheme.Scheme
	return &endpoints.APIGroupVersion{
		Storage: resources, Root: root, GroupVersion: version, OptionsExternalVersion: &corev1.SchemeGroupVersion,
		Serializer: legacyscheme.Codecs, ParameterCodec: legacyscheme.ParameterCodec,
		Typer: scheme, Creater: scheme, Convertor: scheme, ConvertabilityChecker: scheme, Defaulter: scheme,
		UnsafeConvertor: runtime.UnsafeObjectConvertor(scheme), Namer: meta.NewAccessor(),
		TypeConverter:              namespaceFields{deduced: managedfields.NewDeducedTypeConverter()},
		EquivalentResourceRegistry: equivalents,
		Authorizer:                 s.authorizer(), Admit: currentAdmission{server: s},
		MinRequestTimeout: 30 * time.Minute,
	}
}

// namespaceFields limits managed fields to namespaces, which are the only objects whose managed fields Pace reads. Tracking them is the
// costliest part of a write. An object for which it fails is stored without them, and is not tracked again.
type namespaceFields struct {
	deduced managedfields.TypeConverter
}

func (n namespaceFields) ObjectToTyped(object runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	if _, ok := object.(*corev1.Namespace); !ok {
		return nil, errors.New("only namespaces have managed fields")
	}
	return n.deduced.ObjectToTyped(object, options...)
}

func (n namespaceFields) TypedToObject(value *typed.TypedValue) (runtime.Object, error) {
	return n.deduced.TypedToObject(value)
}
