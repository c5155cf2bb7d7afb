package doctor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

func TestTheQuoteShowsWhatDecidedTheClass(t *testing.T) {
	t.Parallel()
	const (
		image = "quay.io/acme/eval:3"
		cut   = `unable to pull image or OCI artifact: pull image err: copying system image from manifest list: writing blob: storing blob to file "/var/tmp/1": happened during read: ` +
			`unexpected EOF (while reconnecting: Get "https://cdn01.quay.io/sha256/aa?X-Amz-Expires=600": EOF); artifact err: provided artifact is a container image`
		denied = `unable to pull image or OCI artifact: pull image err: initializing source docker://quay.io/acme/eval:3: reading manifest 3 in quay.io/acme/eval: unauthorized: access to the ` +
			`requested resource is not authorized; artifact err: get manifest: build image source: reading manifest 3 in quay.io/acme/eval: unauthorized: access to the requested resource is not authorized`
		limited = "failed to copy: unexpected status from GET request to https://quay.io/v2/acme/eval/manifests/3: 429 Too Many Requests"
	)
	reset := []string{"class Reset", "unexpected EOF", "another try failed as Auth"}
	checkIncidents(t, map[string]incident{
		"the first try":            {allFail("["+cut+", "+denied+"]", image), reset, []string{"unauthorized"}},
		"the last try":             {allFail("["+denied+", "+cut+"]", image), reset, []string{"unauthorized"}},
		"a throttled try":          {allFail("["+limited+", "+denied+"]", image), []string{"429 Too Many Requests"}, []string{"unauthorized"}},
		"a page after the cause":   {allFail(limited+strings.Repeat(" <p>Please come back later.</p>", 30), image), []string{"429 Too Many Requests"}, nil},
		"an address after a cause": {allFail(`writing blob: unexpected EOF (while reconnecting: Get "https://cdn01.quay.io/a?s=`+strings.Repeat("a", 600)+`")`, image), []string{"unexpected EOF"}, nil},
	})
}

const (
	proxiedImage = "localhost:7439/registry.example.com/acme/helper:17"
	proxyRefuses = `failed to resolve reference "` + proxiedImage + `": failed to do request: Head "http://localhost:7439/v2/registry.example.com/acme/helper/manifests/17": ` +
		`dial tcp 127.0.0.1:7439: connect: connection refused`
)

// usesProxy adds a pod that got its image through the proxy on its node.
func (b builder) usesProxy() {
	const name = "localhost:7439/registry.example.com/acme/ci"
	b.runs("shop", "ci", name+":3", "node-1").Status.ContainerStatuses[0].ImageID = name + "@sha256:aa"
}

// refusedOn adds a node of some age, on which the proxy refuses a pull.
func (b builder) refusedOn(age time.Duration) {
	b.node("late", "containerd://2.1.4", "amd64", age)
	b.waits("shop", "helper", proxiedImage, "late", proxyRefuses)
}

func (b builder) startsProxy() {
	owned(b.pod("cache", "proxy", "one", "ghcr.io/example/proxy:1", "late", 10*time.Second), "DaemonSet", "proxy")
}

func proxyNotUp(b builder) {
	b.usesProxy()
	b.refusedOn(10 * time.Minute)
	b.startsProxy()
}

func TestAProxyOnTheNodeIsNoWrongImageName(t *testing.T) {
	t.Parallel()
	wait := []string{"the node is new", "not up yet", "fix wait", "startup taint"}
	rename := []string{"use a registry that all nodes can reach"}
	checkIncidents(t, map[string]incident{
		"a new node": {proxyNotUp, append(wait, "not Ready there cache/daemonset/proxy"), rename},
		"a proxy outside Kubernetes": {func(b builder) {
			b.usesProxy()
			b.refusedOn(10 * time.Minute)
		}, wait, rename},
		"the first node of a cluster": {func(b builder) {
			b.refusedOn(10 * time.Minute)
			b.startsProxy()
		}, wait, rename},
		"an old node": {func(b builder) {
			b.usesProxy()
			b.refusedOn(48 * time.Hour)
		}, []string{"check the cache's pod or service on late"}, append(rename, wait...)},
		"no proxy anywhere": {func(b builder) { b.refusedOn(10 * time.Minute) }, rename, wait},
	})
}

func TestABare429GetsAFixThatWorksWithoutPace(t *testing.T) {
	t.Parallel()
	bare := func(image string) func(builder) { return allFail("unexpected status: 429 Too Many Requests", image) }
	credentials := []string{"fix use registry credentials or a mirror"}
	budget := []string{"kubectl pace budget"}
	checkIncidents(t, map[string]incident{
		"Docker Hub":       {bare(newImage), credentials, budget},
		"ECR Public":       {bare("public.ecr.aws/acme/a:1"), credentials, budget},
		"another registry": {bare("hub.corp/acme/a:1"), []string{"fix use a mirror, or ask the owner of hub.corp"}, budget},
		"a registry that Pace probes": {func(b builder) {
			bare("hub.corp/acme/a:1")(b)
			b.account(v1alpha1.AccountStatus{Account: "hub.corp/anonymous"})
			b.Budgets[0].Spec.Registry = "hub.corp"
		}, budget, nil},
	})
}

// on plants an incident, and then describes all nodes as a platform does. Empty fields are those of a new containerd.
func on(info corev1.NodeSystemInfo, label string, plant func(builder)) func(builder) {
	return func(b builder) {
		plant(b)
		for i := range b.Nodes {
			b.Nodes[i].Status.NodeInfo = info
			if info.ContainerRuntimeVersion == "" {
				b.Nodes[i].Status.NodeInfo.ContainerRuntimeVersion = "containerd://2.2.1"
			}
			key, value, _ := strings.Cut(label, "=")
			b.Nodes[i].Labels = map[string]string{key: value}
		}
	}
}

func TestFixesFitTheNodes(t *testing.T) {
	t.Parallel()
	type info = corev1.NodeSystemInfo
	var (
		limited      = allFail(hubLimit, newImage)
		ownLimit     = allFail(kubeletLimit, newImage)
		gke          = info{KubeletVersion: "v1.34.1-gke.2037000", OSImage: "Container-Optimized OS from Google"}
		bottlerocket = info{OSImage: "Bottlerocket OS 1.56.0 (aws-k8s-1.34)"}
		talos        = info{OSImage: "Talos (v1.12.1)"}
		files        = []string{"helm install", "/etc/containerd"}
		aks          = "kubernetes.azure.com/cluster=MC_shop"
		nodeChanges  = []string{"startup script", "restart containerd", "config.toml"}
		nothing      = append([]string{"MIRROR", "mirror.gcr.io", "Then test it"}, files...)
	)
	noSpegel := func(platform string) string {
		return fmt.Sprintf("Not offered: share images between nodes. Spegel does not support %s nodes.", platform)
	}
	checkIncidents(t, map[string]incident{
		"GKE": {on(gke, "", limited), []string{
			noSpegel("GKE"), "2 put a pull-through cache", `registryHosts: - server: "docker.io" hosts: - host: "https://MIRROR"`, `- host: "https://registry-1.docker.io"`,
			"--containerd-config-from-file", "Artifact Registry remote repository", "Then test it",
		}, files},
		"Spegel on GKE":      {on(gke, "", withSpegel(allFail(hubLimit, webImage))), []string{"Spegel does not support GKE", "registryHosts:"}, files},
		"Windows on GKE":     {on(info{KubeletVersion: gke.KubeletVersion, OperatingSystem: "windows"}, "", limited), []string{"In the image references"}, append(nothing, "registryHosts")},
		"AKS":                {on(info{}, aks, limited), []string{"helm install spegel", "already have the containerd settings", "hosts.toml with a DaemonSet", "ACR artifact cache"}, nodeChanges},
		"Spegel on AKS":      {on(info{}, aks, withSpegel(allFail(hubLimit, webImage))), []string{"Check that Spegel is Ready"}, nodeChanges},
		"Windows on AKS":     {on(info{OperatingSystem: "windows"}, aks, limited), []string{noSpegel("Windows")}, nothing},
		"the kubelet of AKS": {on(info{}, aks, ownLimit), []string{"Not offered: raise the kubelets'"}, []string{"restart their kubelets"}},
		"Auto Mode":          {on(info{OSImage: "Bottlerocket (EKS Auto, Standard) 2026.10.9"}, "", limited), []string{noSpegel("EKS Auto Mode"), "ECR pull-through"}, append(nothing, "user data")},
		"Fargate":            {on(info{}, "eks.amazonaws.com/compute-type=fargate", limited), []string{noSpegel("Fargate"), "ECR pull-through"}, nothing},
		"DigitalOcean":       {on(info{}, "doks.digitalocean.com/node-pool=a", limited), []string{noSpegel("DigitalOcean"), "In the image references"}, nothing},
		"Windows":            {on(info{OperatingSystem: "windows"}, "", limited), []string{noSpegel("Windows")}, nothing},
		"Bottlerocket":       {on(bottlerocket, "", limited), []string{"no Spegel settings for Bottlerocket", `[[settings.container-registry.mirrors]] registry = "docker.io"`}, files},
		"Talos": {on(talos, "", limited), []string{
			"--set spegel.containerdRegistryConfigPath=/etc/cri/conf.d/hosts", "enforce=privileged", "20-customization.part", "machine: registries: mirrors: docker.io: endpoints:",
		}, []string{"/etc/containerd"}},
		"k0s":          {on(info{KubeletVersion: "v1.35.1+k0s"}, "", limited), []string{"containerdSock=/run/k0s/containerd.sock", "/etc/k0s/containerd.d/spegel.toml"}, []string{"config.toml"}},
		"MicroK8s":     {on(info{}, "microk8s.io/cluster=true", limited), []string{"/var/snap/microk8s/current/args/certs.d/docker.io/hosts.toml"}, files},
		"Amazon Linux": {on(info{OSImage: "Amazon Linux 2023.9", KubeletVersion: "v1.34.2-eks-ecaa3a6"}, "", limited), []string{"helm install", "NodeConfig"}, []string{"config.toml"}},
		"k3s":          {on(info{KubeletVersion: "v1.34.4+k3s1"}, "", limited), []string{"ports 5001", "6443"}, append(files, "9345")},
		"RKE2":         {on(info{KubeletVersion: "v1.34.4+rke2r1"}, "", limited), []string{"ports 5001", "9345"}, append(files, "6443")},
		"CRI-O":        {on(info{ContainerRuntimeVersion: "cri-o://1.34.1"}, "", limited), []string{noSpegel("CRI-O"), "registries.conf.d/mirror-docker-io.conf"}, files},
		"OpenShift":    {on(info{ContainerRuntimeVersion: "cri-o://1.34.1"}, "node.openshift.io/os_id=rhel", limited), []string{"ImageTagMirrorSet", "ImageDigestMirrorSet"}, []string{"/etc/"}},
		"Docker":       {on(info{ContainerRuntimeVersion: "docker://28.1.1"}, "", limited), []string{"daemon.json"}, files},
		"Talos beside others": {func(b builder) {
			on(info{}, "", limited)(b)
			b.Nodes[1].Status.NodeInfo.OSImage = talos.OSImage
		}, []string{"fit both containerd and Talos", "hosts.toml", "talosctl"}, []string{"helm install"}},
		"the kubelet of Bottlerocket": {on(bottlerocket, "", ownLimit), []string{"[settings.kubernetes] registry-qps = 50"}, []string{"KubeletConfiguration"}},
		"the kubelet of Talos":        {on(talos, "", ownLimit), []string{"extraConfig", "registryPullQPS: 50"}, nil},
		"the kubelet of GKE":          {on(gke, "", ownLimit), []string{"Not offered: raise the kubelets'"}, []string{"registryPullQPS: 50"}},
	})
}
