package manifest

import (
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// This file has what is known about kinds. A kind that it lacks is not counted, so a missing name costs the user a flag, whereas a
// wrong name could cost an outage.

// Role says what the objects of a kind mean for pulls.
type Role int

const (
	// Unknown kinds may have an operator that starts any pods, even an agent on each node for a field as short as "fluentbit: {}".
	Unknown Role = iota
	// Podless kinds start no pod, and no pod gets an image from them. A pod template in such an object is counted all the same.
	Podless
	// Settings start no pod, but another program may read an image from them.
	Settings
	// Cloud kinds describe resources outside of the cluster, whose containers and replicas run on none of its nodes.
	Cloud
	// Policy kinds are Podless unless they change or create objects.
	Policy
	// Complete kinds have a controller that starts only the pods which the object describes.
	Complete
	// Installer kinds install manifests from elsewhere, and Pace knows no command that renders them.
	Installer
	// ClusterConfig kinds are the input of a tool that creates clusters, and are never applied to one.
	ClusterConfig
	// ToolConfig kinds configure a component of a node or of the control plane, or a tool that runs outside of the cluster.
	ToolConfig
	// SecretGenerator kinds are plugins of kustomize that only make Secrets.
	SecretGenerator
	// Decrypter kinds are plugins of kustomize that make Secrets, and decrypt the manifests in their field "files".
	Decrypter
)

// roles has Kind.group, a whole group, or *.group for all groups below it. The most specific name applies. A kind alone is one of
// Kubernetes itself.
var roles = byName(map[Role]string{
	Podless: `
		APIService ClusterRole ClusterRoleBinding CSIDriver Endpoints EndpointSlice Event FlowSchema Ingress IngressClass Lease
		NetworkPolicy PersistentVolume PodSecurityPolicy PriorityLevelConfiguration Role RoleBinding Secret Service
		ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration VolumeAttributesClass
		apiregistration.k8s.io autoscaling.k8s.io snapshot.storage.k8s.io groupsnapshot.storage.k8s.io policy.networking.k8s.io
		multicluster.x-k8s.io kueue.x-k8s.io

		bitnami.com cert-manager.io certmanager.k8s.io policy.cert-manager.io trust.cert-manager.io awspca.cert-manager.io
		cas-issuer.jetstack.io external-secrets.io generators.external-secrets.io kubernetes-client.io secrets-store.csi.x-k8s.io
		secrets.hashicorp.com onepassword.com secrets.doppler.com secrets.infisical.com isindir.github.com spv.no
		secretgenerator.mittwald.de secretgen.carvel.dev aadpodidentity.k8s.io VaultSecret.ricoberger.de
		BitwardenSecret.k8s.bitwarden.com RBACDefinition.rbacmanager.reactiveops.io ClusterSPIFFEID.spire.spiffe.io

		image.toolkit.fluxcd.io notification.toolkit.fluxcd.io source.toolkit.fluxcd.io source.extensions.fluxcd.io
		AppProject.argoproj.io ImageUpdater.argocd-image-updater.argoproj.io

		externaldns.k8s.io networking.istio.io security.istio.io telemetry.istio.io linkerd.io policy.linkerd.io
		traefik.io traefik.containo.us configuration.konghq.com k8s.nginx.org appprotect.f5.com cilium.io crd.projectcalico.org
		projectcalico.org crd.antrea.io metallb.io frrk8s.metallb.io k8s.cni.cncf.io cloud.google.com networking.gke.io
		elbv2.k8s.aws gateway.k8s.aws vpcresources.k8s.aws application-networking.k8s.aws alb.networking.azure.io
		appgw.ingress.k8s.io appgw.ingress.azure.io route.openshift.io security.openshift.io
		BackendTLSPolicy.gateway.networking.k8s.io GRPCRoute.gateway.networking.k8s.io HTTPRoute.gateway.networking.k8s.io
		ListenerSet.gateway.networking.k8s.io ReferenceGrant.gateway.networking.k8s.io TCPRoute.gateway.networking.k8s.io
		TLSRoute.gateway.networking.k8s.io UDPRoute.gateway.networking.k8s.io
		XBackendTrafficPolicy.gateway.networking.x-k8s.io XListenerSet.gateway.networking.x-k8s.io
		Backend.gateway.envoyproxy.io BackendTrafficPolicy.gateway.envoyproxy.io ClientTrafficPolicy.gateway.envoyproxy.io
		EnvoyPatchPolicy.gateway.envoyproxy.io HTTPRouteFilter.gateway.envoyproxy.io SecurityPolicy.gateway.envoyproxy.io
		AuthenticationFilter.gateway.nginx.org ClientSettingsPolicy.gateway.nginx.org NginxGateway.gateway.nginx.org
		ObservabilityPolicy.gateway.nginx.org ProxySettingsPolicy.gateway.nginx.org RateLimitPolicy.gateway.nginx.org
		SnippetsFilter.gateway.nginx.org SnippetsPolicy.gateway.nginx.org UpstreamSettingsPolicy.gateway.nginx.org
		ExtensionService.projectcontour.io HTTPProxy.projectcontour.io TLSCertificateDelegation.projectcontour.io
		ApisixConsumer.apisix.apache.org ApisixPluginConfig.apisix.apache.org ApisixRoute.apisix.apache.org
		ApisixTls.apisix.apache.org ApisixUpstream.apisix.apache.org getambassador.io
		IngressRoute.contour.heptio.com BackendConfigPolicy.gateway.kgateway.dev TrafficPolicy.gateway.kgateway.dev

		constraints.gatekeeper.sh templates.gatekeeper.sh config.gatekeeper.sh policy.sigstore.dev

		AlertmanagerConfig.monitoring.coreos.com PodMonitor.monitoring.coreos.com Probe.monitoring.coreos.com
		PrometheusRule.monitoring.coreos.com ScrapeConfig.monitoring.coreos.com ServiceMonitor.monitoring.coreos.com
		PodMonitor.azmonitoring.coreos.com ServiceMonitor.azmonitoring.coreos.com
		ClusterPodMonitoring.monitoring.googleapis.com ClusterRules.monitoring.googleapis.com
		PodMonitoring.monitoring.googleapis.com Rules.monitoring.googleapis.com PrometheusServiceLevel.sloth.slok.dev
		GrafanaAlertRuleGroup.grafana.integreatly.org GrafanaContactPoint.grafana.integreatly.org
		GrafanaDashboard.grafana.integreatly.org GrafanaDatasource.grafana.integreatly.org GrafanaFolder.grafana.integreatly.org
		GrafanaNotificationPolicy.grafana.integreatly.org PodLogs.monitoring.grafana.com
		VMAlertmanagerConfig.operator.victoriametrics.com VMNodeScrape.operator.victoriametrics.com
		VMPodScrape.operator.victoriametrics.com VMProbe.operator.victoriametrics.com VMRule.operator.victoriametrics.com
		VMScrapeConfig.operator.victoriametrics.com VMServiceScrape.operator.victoriametrics.com
		VMStaticScrape.operator.victoriametrics.com VMUser.operator.victoriametrics.com
		ClusterFlow.logging.banzaicloud.io ClusterOutput.logging.banzaicloud.io Flow.logging.banzaicloud.io
		Output.logging.banzaicloud.io DatadogMetric.datadoghq.com DatadogMonitor.datadoghq.com

		ClusterTriggerAuthentication.keda.sh TriggerAuthentication.keda.sh KafkaTopic.kafka.strimzi.io KafkaUser.kafka.strimzi.io
		Binding.rabbitmq.com Exchange.rabbitmq.com Permission.rabbitmq.com Policy.rabbitmq.com Queue.rabbitmq.com
		User.rabbitmq.com Vhost.rabbitmq.com Database.postgresql.cnpg.io Backup.postgresql.cnpg.io
		ScheduledBackup.postgresql.cnpg.io Database.k8s.mariadb.com Grant.k8s.mariadb.com User.k8s.mariadb.com
		KafkaAccess.access.strimzi.io ObjectBucketClaim.objectbucket.io BackupStorageLocation.velero.io VolumeSnapshotLocation.velero.io
		NodePool.karpenter.sh ContainerRuntimeConfig.machineconfiguration.openshift.io KubeletConfig.machineconfiguration.openshift.io`,

	Settings: `
		ConfigMap CustomResourceDefinition Namespace StorageClass apiextensions.k8s.io GatewayClass.gateway.networking.k8s.io
		AnalysisTemplate.argoproj.io ClusterAnalysisTemplate.argoproj.io EC2NodeClass.karpenter.k8s.aws
		AKSNodeClass.karpenter.azure.com NodeClass.eks.amazonaws.com ENIConfig.crd.k8s.amazonaws.com`,

	Cloud: `
		*.services.k8s.aws services.k8s.aws *.cnrm.cloud.google.com
		*.aws.upbound.io *.aws.m.upbound.io aws.upbound.io aws.m.upbound.io *.aws.crossplane.io aws.crossplane.io
		*.azure.upbound.io *.azure.m.upbound.io azure.upbound.io azure.m.upbound.io *.azuread.upbound.io azuread.upbound.io
		*.gcp.upbound.io *.gcp.m.upbound.io gcp.upbound.io gcp.m.upbound.io *.gcp.crossplane.io *.sql.crossplane.io
		alertsmanagement.azure.com apimanagement.azure.com app.azure.com appconfiguration.azure.com authorization.azure.com
		batch.azure.com cache.azure.com cdn.azure.com cognitiveservices.azure.com compute.azure.com containerinstance.azure.com
		containerregistry.azure.com datafactory.azure.com dataprotection.azure.com dbformariadb.azure.com dbformysql.azure.com
		dbforpostgresql.azure.com devices.azure.com documentdb.azure.com entra.azure.com eventgrid.azure.com eventhub.azure.com
		insights.azure.com keyvault.azure.com kusto.azure.com managedidentity.azure.com monitor.azure.com network.azure.com
		network.frontdoor.azure.com notificationhubs.azure.com operationalinsights.azure.com resources.azure.com
		search.azure.com servicebus.azure.com signalrservice.azure.com sql.azure.com storage.azure.com subscription.azure.com
		synapse.azure.com web.azure.com azure.microsoft.com *.vault.upbound.io vault.upbound.io`,

	// Other names would cover these, although they install operators, agents or the add-ons of a cluster.
	Unknown: `
		eks.services.k8s.aws emrcontainers.services.k8s.aws eks.aws.upbound.io eks.aws.m.upbound.io eks.aws.crossplane.io
		containerservice.azure.upbound.io containerservice.azure.m.upbound.io container.gcp.upbound.io container.gcp.m.upbound.io
		container.gcp.crossplane.io gkehub.gcp.upbound.io gkehub.gcp.m.upbound.io container.cnrm.cloud.google.com
		gkehub.cnrm.cloud.google.com core.cnrm.cloud.google.com customize.core.cnrm.cloud.google.com
		ArgoCD.argoproj.io CiliumConfig.cilium.io MetalLB.metallb.io NginxIngressController.k8s.nginx.org
		Kueue.kueue.x-k8s.io Workload.kueue.x-k8s.io kustomize.config.k8s.io`,

	Policy: `kyverno.io policies.kyverno.io`,

	Complete: `
		actions.github.com actions.summerwind.dev agones.dev apps.openshift.io argoproj.io batch.volcano.sh flink.apache.org
		jobset.x-k8s.io keda.sh kubeflow.org trainer.kubeflow.org leaderworkerset.x-k8s.io postgresql.cnpg.io ray.io
		serving.knative.dev sparkoperator.k8s.io tekton.dev
		CloneSet.apps.kruise.io DaemonSet.apps.kruise.io StatefulSet.apps.kruise.io RabbitmqCluster.rabbitmq.com
		Alertmanager.monitoring.coreos.com Prometheus.monitoring.coreos.com ThanosRuler.monitoring.coreos.com`,

	Installer: `
		ApplicationSet.argoproj.io App.kappctrl.k14s.io Bundle.fleet.cattle.io Chart.helm.k0sproject.io
		ClusterExtension.olm.operatorframework.io FluxInstance.fluxcd.controlplane.io GitRepo.fleet.cattle.io
		HelmChartProxy.addons.cluster.x-k8s.io HelmOp.fleet.cattle.io IstioOperator.install.istio.io
		PackageInstall.packaging.carvel.dev Release.helm.crossplane.io RepoSync.configsync.gke.io
		ResourceSet.fluxcd.controlplane.io RootSync.configsync.gke.io Subscription.operators.coreos.com`,

	ClusterConfig: `kind.x-k8s.io k3d.io ctlptl.dev eksctl.io kubeadm.k8s.io kops.k8s.io k0sctl.k0sproject.io`,

	ToolConfig: `
		Config *.config.k8s.io audit.k8s.io node.eks.aws backstage.io *.backstage.io
		cli.kyverno.io chainsaw.kyverno.io kuttl.dev test.gatekeeper.sh`,

	SecretGenerator: `SopsSecretGenerator.goabout.com SopsSecretGenerator.kustomize.freightdog.com`,
	Decrypter:       `ksops.viaduct.ai ksops-exec.viaduct.ai`,
})

// The names of these kinds say the same in any group.
var (
	// notPods are kinds whose replicas are machines or copies of data, and kinds that only name images.
	notPods = regexp.MustCompile(`(?i)^(image(repository|policy)|.*(topic|volume|blockpool|autoscaler))\.|\.(cluster\.x-k8s|machine\.openshift|karpenter)\.`)
	// namesOthersImages matches the kinds that list images for a purpose other than running them.
	namesOthersImages = regexp.MustCompile(`^(ImageRepository|ImagePolicy|Kustomization|Component|Event|Node)$`)
)

func byName(table map[Role]string) map[string]Role {
	index := map[string]Role{}
	for role, names := range table {
		for name := range strings.FieldsSeq(names) {
			index[name] = role
		}
	}
	return index
}

// RoleOf returns the role of an object's kind.
func RoleOf(u *unstructured.Unstructured) Role { return roleOf(u.GroupVersionKind().GroupKind()) }

func roleOf(kind schema.GroupKind) Role {
	names := []string{kind.Kind + "." + kind.Group, kind.Group}
	for _, above, found := strings.Cut(kind.Group, "."); found; _, above, found = strings.Cut(above, ".") {
		names = append(names, "*."+above)
	}
	if isBuiltInGroup(kind.Group) || strings.HasSuffix(kind.Group, ".k8s.io") {
		names = append(names, kind.Kind)
	}
	for _, name := range names {
		if role, known := roles[name]; known {
			return role
		}
	}
	return Unknown
}

// isConfig reports whether the objects of a role are never applied to a cluster, whatever pods they describe.
func (r Role) isConfig() bool { return r == ClusterConfig || r == ToolConfig }

// isBuiltInGroup reports whether a group has a name that no custom resource may have.
func isBuiltInGroup(group string) bool { return !strings.Contains(group, ".") }

// startsNoPods reports whether the role leaves no doubt about that.
func (r Role) startsNoPods() bool { return r == Podless || r == Settings || r == Cloud }
