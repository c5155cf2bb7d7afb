//go:build linux

package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/quota/v1/generic"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/metadata/metadatainformer"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/controller-manager/pkg/informerfactory"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller"
	"k8s.io/kubernetes/pkg/controller/daemon"
	"k8s.io/kubernetes/pkg/controller/deployment"
	"k8s.io/kubernetes/pkg/controller/disruption"
	"k8s.io/kubernetes/pkg/controller/garbagecollector"
	"k8s.io/kubernetes/pkg/controller/job"
	"k8s.io/kubernetes/pkg/controller/namespace"
	"k8s.io/kubernetes/pkg/controller/nodelifecycle"
	"k8s.io/kubernetes/pkg/controller/podgc"
	"k8s.io/kubernetes/pkg/controller/replicaset"
	"k8s.io/kubernetes/pkg/controller/resourcequota"
	serviceaccounts "k8s.io/kubernetes/pkg/controller/serviceaccount"
	"k8s.io/kubernetes/pkg/controller/statefulset"
	"k8s.io/kubernetes/pkg/controller/tainteviction"
	"k8s.io/kubernetes/pkg/controller/volume/persistentvolume"
	quotainstall "k8s.io/kubernetes/pkg/quota/v1/install"
	"k8s.io/kubernetes/pkg/scheduler"
	"k8s.io/kubernetes/pkg/scheduler/profile"

	"github.com/pullpace/pace/test/virtual/apiserver"
)

const (
	// workers is the number for each controller. Each side has only a few workloads.
	workers = 2
	// recountQuotasEvery is 5 minutes by default. A count that a race has left too high would stall one side for that long, by chance.
	recountQuotasEvery = 2 * time.Second
	// never is the period of resyncs and of discovery, as the resources do not change.
	never = 24 * time.Hour
)

// A controlPlane is the controller manager and the scheduler. Each controller has its usual ServiceAccount, and the default settings
// of kube-controller-manager.
type controlPlane struct {
	server *apiserver.Server
	caches informers.SharedInformerFactory
	// started is closed once the caches run.
	started chan struct{}
	loops   []func()
}

func startControlPlane(ctx context.Context, server *apiserver.Server) error {
	p := &controlPlane{server: server, started: make(chan struct{})}
	p.caches = informers.NewSharedInformerFactory(p.clientOf(ctx, "shared-informers"), 0)
	err := errors.Join(p.addWorkloadControllers(ctx), p.addNodeControllers(ctx), p.addNamespaceControllers(ctx), p.addGarbageCollector(ctx), p.addScheduler(ctx))
	if err != nil {
		return fmt.Errorf("starting the control plane: %w", err)
	}
	p.caches.Start(ctx.Done())
	close(p.started)
	for _, loop := range p.loops {
		go loop()
	}
	return nil
}

func (p *controlPlane) configOf(ctx context.Context, account string) *rest.Config {
	return p.server.Config(ctx, serviceaccount.MakeUsername(metav1.NamespaceSystem, account))
}

func (p *controlPlane) clientOf(ctx context.Context, account string) kubernetes.Interface {
	return kubernetes.NewForConfigOrDie(p.configOf(ctx, account))
}

func (p *controlPlane) addWorkloadControllers(ctx context.Context) error {
	apps := p.caches.Apps().V1()
	core := p.caches.Core().V1()
	deployments, deploymentsErr := deployment.NewDeploymentController(ctx, apps.Deployments(), apps.ReplicaSets(), core.Pods(),
		p.clientOf(ctx, "deployment-controller"))
	replicaSets := replicaset.NewReplicaSetController(ctx, apps.ReplicaSets(), core.Pods(), p.clientOf(ctx, "replicaset-controller"), replicaset.BurstReplicas)
	statefulSets := statefulset.NewStatefulSetController(ctx, core.Pods(), apps.StatefulSets(), core.PersistentVolumeClaims(), apps.ControllerRevisions(),
		p.clientOf(ctx, "statefulset-controller"))
	daemonSets, daemonSetsErr := daemon.NewDaemonSetsController(ctx, apps.DaemonSets(), apps.ControllerRevisions(), core.Pods(), core.Nodes(),
		p.clientOf(ctx, "daemon-set-controller"), flowcontrol.NewBackOff(time.Second, 15*time.Minute))
	jobs, jobsErr := job.NewController(ctx, p.clientOf(ctx, "job-controller"), core.Pods(), p.caches.Batch().V1().Jobs(), nil, nil)
	// Only the owners of other kinds need the scale subresource.
	budgets := disruption.NewDisruptionController(ctx, core.Pods(), p.caches.Policy().V1().PodDisruptionBudgets(), core.ReplicationControllers(),
		apps.ReplicaSets(), apps.Deployments(), apps.StatefulSets(), p.clientOf(ctx, "disruption-controller"), meta.MultiRESTMapper{}, nil, nil)
	volumes, volumesErr := persistentvolume.NewController(ctx, persistentvolume.ControllerParameters{
		KubeClient: p.clientOf(ctx, "persistent-volume-binder"), SyncPeriod: 15 * time.Second,
		VolumeInformer: core.PersistentVolumes(), ClaimInformer: core.PersistentVolumeClaims(), ClassInformer: p.caches.Storage().V1().StorageClasses(),
		PodInformer: core.Pods(), NodeInformer: core.Nodes(),
	})
	p.loops = append(p.loops,
		func() { deployments.Run(ctx, workers) },
		func() { replicaSets.Run(ctx, workers) },
		func() { statefulSets.Run(ctx, workers) },
		func() { daemonSets.Run(ctx, workers) },
		func() { jobs.Run(ctx, workers) },
		func() { budgets.Run(ctx, workers) },
		func() { volumes.Run(ctx) },
	)
	return errors.Join(deploymentsErr, daemonSetsErr, jobsErr, volumesErr)
}

func (p *controlPlane) addNodeControllers(ctx context.Context) error {
	const (
		monitorPeriod, startupGrace, monitorGrace = 5 * time.Second, time.Minute, 50 * time.Second
		evictionRate, secondaryEvictionRate       = 0.1, 0.01
		largeCluster, unhealthyZone               = 50, 0.55
		terminatedPods                            = 12500
	)
	core := p.caches.Core().V1()
	client := p.clientOf(ctx, "node-controller")
	lifecycle, lifecycleErr := nodelifecycle.NewNodeLifecycleController(ctx, p.caches.Coordination().V1().Leases(), core.Pods(), core.Nodes(),
		p.caches.Apps().V1().DaemonSets(), client, monitorPeriod, startupGrace, monitorGrace, evictionRate, secondaryEvictionRate, largeCluster, unhealthyZone)
	taints, taintsErr := tainteviction.New(ctx, client, core.Pods(), core.Nodes(), "taint-eviction-controller")
	pods := podgc.NewPodGC(ctx, p.clientOf(ctx, "pod-garbage-collector"), core.Pods(), core.Nodes(), terminatedPods)
	p.loops = append(p.loops,
		func() { lifecycle.Run(ctx) },
		func() { taints.Run(ctx) },
		func() { pods.Run(ctx) },
	)
	return errors.Join(lifecycleErr, taintsErr)
}

func (p *controlPlane) addNamespaceControllers(ctx context.Context) error {
	core := p.caches.Core().V1()
	accounts, accountsErr := serviceaccounts.NewServiceAccountsController(klog.FromContext(ctx), core.ServiceAccounts(), core.Namespaces(),
		p.clientOf(ctx, "service-account-controller"), serviceaccounts.DefaultServiceAccountsControllerOptions())
	remover := p.clientOf(ctx, "namespace-controller")
	namespaces := namespace.NewNamespaceController(ctx, remover, metadata.NewForConfigOrDie(p.configOf(ctx, "namespace-controller")),
		remover.Discovery().ServerPreferredNamespacedResources, core.Namespaces(), never, corev1.FinalizerKubernetes)
	evaluators, err := quotainstall.NewQuotaConfigurationForControllers(generic.ListerFuncForResourceFunc(p.caches.ForResource), p.caches)
	if err != nil {
		return err
	}
	quotas, quotasErr := resourcequota.NewController(ctx, &resourcequota.ControllerOptions{
		QuotaClient: p.clientOf(ctx, "resourcequota-controller").CoreV1(), ResourceQuotaInformer: core.ResourceQuotas(),
		ResyncPeriod: controller.StaticResyncPeriodFunc(recountQuotasEvery), ReplenishmentResyncPeriod: controller.NoResyncPeriodFunc,
		Registry: generic.NewRegistry(evaluators.Evaluators()), IgnoredResourcesFunc: evaluators.IgnoredResources, UpdateFilter: quotainstall.DefaultUpdateFilter(),
		DiscoveryFunc: ownedResources{}.ServerPreferredResources, InformerFactory: p.genericCaches(ctx), InformersStarted: p.started,
	})
	p.loops = append(p.loops,
		func() { accounts.Run(ctx, 1) },
		func() { namespaces.Run(ctx, 1) },
		func() { quotas.Run(ctx, workers) },
	)
	return errors.Join(accountsErr, quotasErr)
}

func (p *controlPlane) genericCaches(ctx context.Context) informerfactory.InformerFactory {
	client := metadata.NewForConfigOrDie(p.configOf(ctx, "metadata-informers"))
	return informerfactory.NewInformerFactory(p.caches, metadatainformer.NewSharedInformerFactory(client, 0))
}

func (p *controlPlane) addGarbageCollector(ctx context.Context) error {
	const account = "generic-garbage-collector"
	client := p.clientOf(ctx, account)
	mapper := restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(client.Discovery()))
	collector, err := garbagecollector.NewGarbageCollector(ctx, client, metadata.NewForConfigOrDie(p.configOf(ctx, account)), mapper,
		garbagecollector.DefaultIgnoredResources(), p.genericCaches(ctx), p.started)
	p.loops = append(p.loops,
		func() { collector.Run(ctx, workers, 30*time.Second) },
		func() { collector.Sync(ctx, ownedResources{}, never) },
	)
	return err
}

// ownedResources shows the garbage collector and the quota controller only pods and their owners, which saves dozens of watches.
type ownedResources struct {
	discovery.ServerResourcesInterface
}

func (ownedResources) ServerPreferredResources() ([]*metav1.APIResourceList, error) {
	list := func(groupVersion string, names ...string) *metav1.APIResourceList {
		resources := &metav1.APIResourceList{GroupVersion: groupVersion}
		for _, name := range names {
			resources.APIResources = append(resources.APIResources, metav1.APIResource{Name: name, Verbs: metav1.Verbs{"create", "delete", "list", "watch"}})
		}
		return resources
	}
	return []*metav1.APIResourceList{
		list("v1", "pods"), list("apps/v1", "deployments", "replicasets", "statefulsets", "daemonsets"), list("batch/v1", "jobs"),
	}, nil
}

func (p *controlPlane) addScheduler(ctx context.Context) error {
	client := kubernetes.NewForConfigOrDie(p.server.Config(ctx, user.KubeScheduler))
	caches := scheduler.NewInformerFactory(client, 0, nil)
	broadcaster := events.NewBroadcaster(&events.EventSinkImpl{Interface: client.EventsV1()})
	s, err := scheduler.New(ctx, client, caches, nil, profile.NewRecorderFactory(broadcaster), scheduler.WithParallelism(1))
	p.loops = append(p.loops, func() {
		defer broadcaster.Shutdown()
		broadcaster.StartRecordingToSink(ctx.Done())
		caches.Start(ctx.Done())
		caches.WaitForCacheSync(ctx.Done())
		s.Run(ctx)
	})
	return err
}
