package apiserver

import (
	"context"
	"fmt"
	"net/http"

	"k8s.io/apimachinery/pkg/api/meta/testrestmapper"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle"
	validatingpolicy "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/apiserver/pkg/admission/plugin/resourcequota"
	webhookinitializer "k8s.io/apiserver/pkg/admission/plugin/webhook/initializer"
	mutatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/mutating"
	validatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"
	"k8s.io/apiserver/pkg/util/compatibility"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	controlplaneadmission "k8s.io/kubernetes/pkg/controlplane/apiserver/admission"
	"k8s.io/kubernetes/pkg/kubeapiserver/admission/exclusion"
	quotainstall "k8s.io/kubernetes/pkg/quota/v1/install"
	"k8s.io/kubernetes/plugin/pkg/admission/defaulttolerationseconds"
	"k8s.io/kubernetes/plugin/pkg/admission/priority"
	"k8s.io/kubernetes/plugin/pkg/admission/serviceaccount"
)

// newAdmission returns the default plugins that concern the pods of the histories, in the order of kube-apiserver.
func (s *Server) newAdmission(ctx context.Context, loopback kubernetes.Interface, caches informers.SharedInformerFactory,
	webhooks http.RoundTripper,
) (admission.Interface, error) {
	plugins := admission.NewPlugins()
	var names []string
	for _, plugin := range []struct {
		name     string
		register func(*admission.Plugins)
	}{
		{lifecycle.PluginName, lifecycle.Register},
		{serviceaccount.PluginName, serviceaccount.Register},
		{priority.PluginName, priority.Register},
		{defaulttolerationseconds.PluginName, defaulttolerationseconds.Register},
		{mutatingwebhook.PluginName, mutatingwebhook.Register},
		{validatingpolicy.PluginName, validatingpolicy.Register},
		{validatingwebhook.PluginName, validatingwebhook.Register},
		{resourcequota.PluginName, resourcequota.Register},
	} {
		plugin.register(plugins)
		names = append(names, plugin.name)
	}
	dynamicClient, err := dynamic.NewForConfig(s.Config(ctx, Admin))
	if err != nil {
		return nil, fmt.Errorf("making a client for admission: %w", err)
	}
	quotas, err := quotainstall.NewQuotaConfigurationForAdmission(caches, servedResources())
	if err != nil {
		return nil, fmt.Errorf("configuring quotas: %w", err)
	}
	noFile, err := admission.ReadAdmissionConfiguration(names, "", nil)
	if err != nil {
		return nil, fmt.Errorf("configuring admission: %w", err)
	}
	throughTransport := func(webhook.AuthenticationInfoResolver) webhook.AuthenticationInfoResolver {
		return webhookClients{transport: webhooks}
	}
	chain, err := plugins.NewFromPlugins(names, noFile, admission.PluginInitializers{
		initializer.New(loopback, dynamicClient, caches, s.authorizer(), utilfeature.DefaultFeatureGate,
			compatibility.DefaultBuildEffectiveVersion(), ctx.Done(), testrestmapper.TestOnlyStaticRESTMapper(legacyscheme.Scheme)),
		webhookinitializer.NewPluginInitializer(throughTransport, webhook.NewDefaultServiceResolver()),
		controlplaneadmission.NewPluginInitializer(quotas, exclusion.Excluded()),
	}, nil)
	if err != nil {
		return nil, fmt.Errorf("starting admission: %w", err)
	}
	return chain, nil
}

// webhookClients replaces the connection to every webhook.
type webhookClients struct {
	transport http.RoundTripper
}

func (c webhookClients) ClientConfigFor(string) (*rest.Config, error) {
	return &rest.Config{WrapTransport: func(http.RoundTripper) http.RoundTripper { return c.transport }}, nil
}

func (c webhookClients) ClientConfigForService(string, string, int) (*rest.Config, error) {
	return c.ClientConfigFor("")
}

// currentAdmission lets routes that are built once use the plugins of the current cluster.
type currentAdmission struct {
	server *Server
}

func (currentAdmission) Handles(admission.Operation) bool { return true }

func (c currentAdmission) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return c.server.instance.Load().admission.(admission.MutationInterface).Admit(ctx, a, o)
}

func (c currentAdmission) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return c.server.instance.Load().admission.(admission.ValidationInterface).Validate(ctx, a, o)
}
