package manifest

import (
	"bytes"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// This file has what is known to cause no pull. Whatever it lacks is not counted, so a missing name costs the user a flag, and a
// wrong name could cost an outage.

var (
	// inertKinds are the kinds of Kubernetes that start no pod, and change no pull or wait of one.
	inertKinds = strings.Fields(`
		APIService ClusterRole ClusterRoleBinding ConfigMap CSIDriver CustomResourceDefinition Endpoints EndpointSlice Event
		FlowSchema Ingress IngressClass Lease Namespace NetworkPolicy PersistentVolume PodSecurityPolicy PriorityLevelConfiguration
		Role RoleBinding Secret Service StorageClass ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding
		ValidatingWebhookConfiguration VolumeAttributesClass`)
	// inertGroups are API groups in which no kind starts a pod.
	inertGroups = strings.Fields(`
		apiextensions.k8s.io apiregistration.k8s.io autoscaling.k8s.io snapshot.storage.k8s.io
		bitnami.com cert-manager.io trust.cert-manager.io external-secrets.io generators.external-secrets.io
		secrets-store.csi.x-k8s.io secrets.hashicorp.com onepassword.com externaldns.k8s.io
		image.toolkit.fluxcd.io notification.toolkit.fluxcd.io source.toolkit.fluxcd.io source.extensions.fluxcd.io
		networking.istio.io security.istio.io telemetry.istio.io linkerd.io policy.linkerd.io
		traefik.io traefik.containo.us configuration.konghq.com k8s.nginx.org cilium.io crd.projectcalico.org projectcalico.org
		metallb.io k8s.cni.cncf.io cloud.google.com networking.gke.io elbv2.k8s.aws route.openshift.io security.openshift.io
		constraints.gatekeeper.sh templates.gatekeeper.sh backstage.io`)
	// inertResources are such kinds in groups whose other kinds may start pods.
	inertResources = strings.Fields(`
		AlertmanagerConfig.monitoring.coreos.com PodMonitor.monitoring.coreos.com Probe.monitoring.coreos.com
		PrometheusRule.monitoring.coreos.com ScrapeConfig.monitoring.coreos.com ServiceMonitor.monitoring.coreos.com
		PodMonitoring.monitoring.googleapis.com
		GrafanaDashboard.grafana.integreatly.org GrafanaDatasource.grafana.integreatly.org GrafanaFolder.grafana.integreatly.org
		VMPodScrape.operator.victoriametrics.com VMRule.operator.victoriametrics.com VMServiceScrape.operator.victoriametrics.com
		BackendTLSPolicy.gateway.networking.k8s.io GatewayClass.gateway.networking.k8s.io GRPCRoute.gateway.networking.k8s.io
		HTTPRoute.gateway.networking.k8s.io ReferenceGrant.gateway.networking.k8s.io TCPRoute.gateway.networking.k8s.io
		TLSRoute.gateway.networking.k8s.io UDPRoute.gateway.networking.k8s.io
		BackendTrafficPolicy.gateway.envoyproxy.io ClientTrafficPolicy.gateway.envoyproxy.io SecurityPolicy.gateway.envoyproxy.io
		HTTPProxy.projectcontour.io AppProject.argoproj.io AnalysisTemplate.argoproj.io ClusterAnalysisTemplate.argoproj.io
		ClusterTriggerAuthentication.keda.sh TriggerAuthentication.keda.sh KafkaTopic.kafka.strimzi.io KafkaUser.kafka.strimzi.io
		EC2NodeClass.karpenter.k8s.aws NodePool.karpenter.sh`)
)

func isInert(u *unstructured.Unstructured) bool {
	kind, group := u.GetKind(), u.GroupVersionKind().Group
	isBuiltIn := !strings.Contains(group, ".") || strings.HasSuffix(group, ".k8s.io")
	return isBuiltIn && slices.Contains(inertKinds, kind) || slices.Contains(inertGroups, group) || slices.Contains(inertResources, kind+"."+group)
}

// describesAllPods reports whether the controller of a kind is known to start only the pods that its objects describe. Other
// operators may add an agent on each node, for a field as short as "fluentbit: {}".
func describesAllPods(group, kind string) bool {
	known := strings.Fields(`
		actions.github.com actions.summerwind.dev agones.dev apps.openshift.io batch.volcano.sh flink.apache.org jobset.x-k8s.io keda.sh
		kubeflow.org trainer.kubeflow.org leaderworkerset.x-k8s.io postgresql.cnpg.io ray.io serving.knative.dev sparkoperator.k8s.io tekton.dev
		CloneSet.apps.kruise.io DaemonSet.apps.kruise.io StatefulSet.apps.kruise.io RabbitmqCluster.rabbitmq.com
		Alertmanager.monitoring.coreos.com Prometheus.monitoring.coreos.com ThanosRuler.monitoring.coreos.com`)
	return !strings.Contains(group, ".") || group == "argoproj.io" && kind != "ArgoCD" || slices.Contains(known, group) || slices.Contains(known, kind+"."+group)
}

// dismissIfHarmless looks at an object in which no pods were found. n is its node.
func (r *Reader) dismissIfHarmless(o *object, n *yaml.Node, u *unstructured.Unstructured) {
	switch kind := u.GetKind(); {
	case kind == "":
		r.dismissIfNoObject(o, n, u.Object)
	case isInert(u):
		o.at.entry.dismiss("starts no pods")
	case strings.HasSuffix(o.group, "kyverno.io") && !hasKey(n, changesPods):
		o.at.entry.dismiss("only checks objects")
		r.ignoreImagesOf(o)
	case r.types.of(u) != nil && !bearsOnCount(kind):
		o.at.entry.dismiss("starts no pods, and is not simulated")
		r.Remark(UnsimulatedKind, kind)
	}
}

var (
	// changesPods matches the fields with which a policy of Kyverno changes or creates objects.
	changesPods = regexp.MustCompile(`^(mutat|generat)`)
	// installerFields matches the fields that tell a tool what to install.
	installerFields = regexp.MustCompile(`(?i)^(apiVersion|helm.*|charts?|releases|kustomize|manifests)$|image`)
	// valuesFile matches the files that usually have the values of a chart.
	valuesFile = regexp.MustCompile(`(?i)(^|[/\\._-])values([/\\._-].*)?\.ya?ml$`)
	// toolFile matches the names of the files of well-known tools, some of which name images or are not valid YAML.
	toolFile = regexp.MustCompile(`(?i)^(\.[\w-].*|(docker-)?compose([.-].*)?|cloudbuild.*|azure-pipelines.*|bitbucket-pipelines|buildspec.*|appveyor|` +
		`codecov|mkdocs|action|taskfile|artifacthub-.*|package(-lock)?|pnpm-.*|composer|renovate|[jt]sconfig.*|.*\.schema)\.(ya?ml|json)$`)
	// podWords matches the keys without which no file describes pods or installs any.
	podWords = regexp.MustCompile(`(?i)(apiVersion|kind|image\w*|containers?|replicas?(count)?|releases|helm\w*|charts?|kustomize|manifests|resources)["']?\s*:`)
)

// dismissIfNoObject looks at a document without a kind. A source that the user names is meant to have objects, and may have the
// error message of a tool instead. So only a file that was found in a directory passes for having nothing to do with pods.
func (r *Reader) dismissIfNoObject(o *object, n *yaml.Node, fields map[string]any) {
	reason := otherFormat(fields)
	if reason == "" && o.at.Found && !describesPods(n) && !hasKey(n, installerFields) && !IsValuesFile(o.at.Name) {
		reason = "is not a Kubernetes object, and describes no pods"
	}
	if reason == "" {
		if len(o.at.entry.omissions) == 0 {
			const why = "has no kind, and may be the values of a chart or the input of another tool"
			r.omit(o.at.entry, Omission{Cause: UnknownKind, Subject: "a document without a kind in " + o.at.Name, Reason: why}, "")
		}
		return
	}
	o.at.entry.dismiss(reason)
	r.ignoreImagesOf(o)
}

// ignoreImagesOf forgets the images that an object mentions, but that no pod gets from it. An estimate lists them all the same.
func (r *Reader) ignoreImagesOf(o *object) {
	if r.options.Scenario {
		o.references = nil
	}
}

// otherFormat recognizes a document that is not for Kubernetes by its fields. It returns "" for any other.
func otherFormat(fields map[string]any) string {
	has := func(names ...string) bool {
		return !slices.ContainsFunc(names, func(name string) bool { return fields[name] == nil })
	}
	switch {
	case isCompose(fields):
		return "is a Compose file"
	case has("jobs", "on"), has("jobs", "true"), has("jobs", "workflows"), has("stages"), has("pipelines"): // YAML 1.1 reads "on" as true
		return "is a CI workflow"
	case has("openapi"), has("swagger"), has("asyncapi"):
		return "describes an API"
	case has("panels"), has("rows", "schemaVersion"):
		return "is a dashboard"
	case has("Pulled", "Digest"):
		return "is a message of Helm"
	}
	return ""
}

// isCompose tells a Compose file from the values of a chart, which may have services too, by its other fields.
func isCompose(fields map[string]any) bool {
	for name := range fields {
		if !slices.Contains(strings.Fields("version name services networks volumes secrets configs include"), name) && !strings.HasPrefix(name, "x-") {
			return false
		}
	}
	services := mapAt(fields, "services")
	for name := range services {
		if service := mapAt(services, name); service["replicas"] != nil || service["replicaCount"] != nil || mapAt(service, "image") != nil {
			return false
		}
	}
	return len(services) > 0
}

// hasKey reports whether any mapping in a node has a key that matches.
func hasKey(n *yaml.Node, key *regexp.Regexp) bool {
	n = resolved(n)
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 0 && key.MatchString(child.Value) || hasKey(child, key) {
			return true
		}
	}
	return false
}

// IsValuesFile reports whether a path is named as the values of a chart usually are.
func IsValuesFile(path string) bool {
	return valuesFile.MatchString(filepath.Join(filepath.Base(filepath.Dir(path)), filepath.Base(path)))
}

// IsToolFile reports whether a path is named as the file of a well-known tool is.
func IsToolFile(path string) bool { return toolFile.MatchString(filepath.Base(path)) }

// Unrelated says why a file that was found in a directory is plainly not for Kubernetes, without parsing it. It returns "" if
// the file must be read.
func Unrelated(path string, text []byte) string {
	switch {
	case IsValuesFile(path), strings.HasPrefix(filepath.Base(path), ".argocd-source"):
		return ""
	case !podWords.Match(text):
		return "has no Kubernetes object, and describes no pods"
	case IsToolFile(path) && !(bytes.Contains(text, []byte("apiVersion")) && bytes.Contains(text, []byte("metadata"))):
		return "configures another tool"
	}
	return ""
}
