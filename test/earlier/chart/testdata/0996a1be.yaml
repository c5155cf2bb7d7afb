defaults:
- object ClusterRole/pace-admin
- object ClusterRole/pace-edit
- object ClusterRole/pace-view
- object ClusterRole/pacer
- object ClusterRole/pacer-evictions
- object ClusterRole/pacer-failsafe
- object ClusterRole/pacer-prepulls
- object ClusterRole/pacer-registries
- object ClusterRole/pacer-rollouts
- object ClusterRoleBinding/pace-view
- object ClusterRoleBinding/pacer
- object ClusterRoleBinding/pacer-evictions
- object ClusterRoleBinding/pacer-failsafe
- object ClusterRoleBinding/pacer-prepulls
- object ClusterRoleBinding/pacer-registries
- object ClusterRoleBinding/pacer-rollouts
- object CustomResourceDefinition/pacepolicies.pullpace.dev
- object CustomResourceDefinition/prepulls.pullpace.dev
- object CustomResourceDefinition/pullbudgets.pullpace.dev
- object Deployment/pacer
- object Deployment/pacer-failsafe
- object MutatingWebhookConfiguration/pacer
- object Namespace/pullpace-system
- object PodDisruptionBudget/pacer
- object ResourceQuota/pacer-priority
- object Role/pace-heartbeat
- object Role/pacer
- object Role/pacer-failsafe
- object Role/pacer-probe
- object RoleBinding/pace-heartbeat
- object RoleBinding/pacer
- object RoleBinding/pacer-failsafe
- object RoleBinding/pacer-probe
- object Service/pacer
- object ServiceAccount/pacer
- object ServiceAccount/pacer-failsafe
- object ServiceAccount/pacer-probe
- object ValidatingAdmissionPolicy/pacer-prepulls
- object ValidatingAdmissionPolicyBinding/pacer-prepulls
- permission Group/system:authenticated in pullpace-system may get leases.coordination.k8s.io
  pullpace-failsafe
- permission Group/system:authenticated in pullpace-system may get leases.coordination.k8s.io
  pullpace-turn
- permission Group/system:authenticated may get pacepolicies.pullpace.dev
- permission Group/system:authenticated may get pacepolicies/status.pullpace.dev
- permission Group/system:authenticated may get prepulls.pullpace.dev
- permission Group/system:authenticated may get prepulls/status.pullpace.dev
- permission Group/system:authenticated may get pullbudgets.pullpace.dev
- permission Group/system:authenticated may get pullbudgets/status.pullpace.dev
- permission Group/system:authenticated may list pacepolicies.pullpace.dev
- permission Group/system:authenticated may list pacepolicies/status.pullpace.dev
- permission Group/system:authenticated may list prepulls.pullpace.dev
- permission Group/system:authenticated may list prepulls/status.pullpace.dev
- permission Group/system:authenticated may list pullbudgets.pullpace.dev
- permission Group/system:authenticated may list pullbudgets/status.pullpace.dev
- permission Group/system:authenticated may watch pacepolicies.pullpace.dev
- permission Group/system:authenticated may watch pacepolicies/status.pullpace.dev
- permission Group/system:authenticated may watch prepulls.pullpace.dev
- permission Group/system:authenticated may watch prepulls/status.pullpace.dev
- permission Group/system:authenticated may watch pullbudgets.pullpace.dev
- permission Group/system:authenticated may watch pullbudgets/status.pullpace.dev
- permission ServiceAccount/pacer in pullpace-system may create configmaps
- permission ServiceAccount/pacer in pullpace-system may create daemonsets.apps
- permission ServiceAccount/pacer in pullpace-system may create deployments.apps
- permission ServiceAccount/pacer in pullpace-system may create leases.coordination.k8s.io
- permission ServiceAccount/pacer in pullpace-system may create pods
- permission ServiceAccount/pacer in pullpace-system may create secrets
- permission ServiceAccount/pacer in pullpace-system may delete configmaps
- permission ServiceAccount/pacer in pullpace-system may delete daemonsets.apps
- permission ServiceAccount/pacer in pullpace-system may delete deployments.apps
- permission ServiceAccount/pacer in pullpace-system may get configmaps
- permission ServiceAccount/pacer in pullpace-system may get leases.coordination.k8s.io
- permission ServiceAccount/pacer in pullpace-system may get secrets
- permission ServiceAccount/pacer in pullpace-system may list configmaps
- permission ServiceAccount/pacer in pullpace-system may list daemonsets.apps
- permission ServiceAccount/pacer in pullpace-system may list deployments.apps
- permission ServiceAccount/pacer in pullpace-system may list leases.coordination.k8s.io
- permission ServiceAccount/pacer in pullpace-system may list secrets
- permission ServiceAccount/pacer in pullpace-system may patch configmaps
- permission ServiceAccount/pacer in pullpace-system may patch daemonsets.apps
- permission ServiceAccount/pacer in pullpace-system may patch deployments.apps
- permission ServiceAccount/pacer in pullpace-system may patch leases.coordination.k8s.io
- permission ServiceAccount/pacer in pullpace-system may patch secrets
- permission ServiceAccount/pacer in pullpace-system may update leases.coordination.k8s.io
- permission ServiceAccount/pacer in pullpace-system may update secrets
- permission ServiceAccount/pacer in pullpace-system may watch configmaps
- permission ServiceAccount/pacer in pullpace-system may watch leases.coordination.k8s.io
- permission ServiceAccount/pacer in pullpace-system may watch secrets
- permission ServiceAccount/pacer may create events
- permission ServiceAccount/pacer may create events.events.k8s.io
- permission ServiceAccount/pacer may create pods
- permission ServiceAccount/pacer may create pods/eviction
- permission ServiceAccount/pacer may create prepulls.pullpace.dev
- permission ServiceAccount/pacer may create pullbudgets.pullpace.dev
- permission ServiceAccount/pacer may create tokenreviews.authentication.k8s.io
- permission ServiceAccount/pacer may delete pods
- permission ServiceAccount/pacer may delete prepulls.pullpace.dev
- permission ServiceAccount/pacer may delete pullbudgets.pullpace.dev
- permission ServiceAccount/pacer may get analysisruns.argoproj.io
- permission ServiceAccount/pacer may get configmaps cluster-autoscaler-status
- permission ServiceAccount/pacer may get daemonsets.apps
- permission ServiceAccount/pacer may get deployments.apps
- permission ServiceAccount/pacer may get jobs.batch
- permission ServiceAccount/pacer may get mutatingwebhookconfigurations.admissionregistration.k8s.io
  pacer
- permission ServiceAccount/pacer may get namespaces
- permission ServiceAccount/pacer may get nodeclaims.karpenter.sh
- permission ServiceAccount/pacer may get nodepools.karpenter.sh
- permission ServiceAccount/pacer may get nodes
- permission ServiceAccount/pacer may get pacepolicies.pullpace.dev
- permission ServiceAccount/pacer may get pacepolicies/status.pullpace.dev
- permission ServiceAccount/pacer may get pods
- permission ServiceAccount/pacer may get prepulls.pullpace.dev
- permission ServiceAccount/pacer may get pullbudgets.pullpace.dev
- permission ServiceAccount/pacer may get pullbudgets/status.pullpace.dev
- permission ServiceAccount/pacer may get replicasets.apps
- permission ServiceAccount/pacer may get rollouts.argoproj.io
- permission ServiceAccount/pacer may get statefulsets.apps
- permission ServiceAccount/pacer may list analysisruns.argoproj.io
- permission ServiceAccount/pacer may list daemonsets.apps
- permission ServiceAccount/pacer may list deployments.apps
- permission ServiceAccount/pacer may list events
- permission ServiceAccount/pacer may list jobs.batch
- permission ServiceAccount/pacer may list mutatingwebhookconfigurations.admissionregistration.k8s.io
- permission ServiceAccount/pacer may list namespaces
- permission ServiceAccount/pacer may list nodeclaims.karpenter.sh
- permission ServiceAccount/pacer may list nodepools.karpenter.sh
- permission ServiceAccount/pacer may list nodes
- permission ServiceAccount/pacer may list pacepolicies.pullpace.dev
- permission ServiceAccount/pacer may list pods
- permission ServiceAccount/pacer may list prepulls.pullpace.dev
- permission ServiceAccount/pacer may list pullbudgets.pullpace.dev
- permission ServiceAccount/pacer may list replicasets.apps
- permission ServiceAccount/pacer may list resourcequotas
- permission ServiceAccount/pacer may list rollouts.argoproj.io
- permission ServiceAccount/pacer may patch deployments.apps
- permission ServiceAccount/pacer may patch events
- permission ServiceAccount/pacer may patch events.events.k8s.io
- permission ServiceAccount/pacer may patch jobs.batch
- permission ServiceAccount/pacer may patch mutatingwebhookconfigurations.admissionregistration.k8s.io
  pacer
- permission ServiceAccount/pacer may patch pacepolicies/status.pullpace.dev
- permission ServiceAccount/pacer may patch pods
- permission ServiceAccount/pacer may patch pods/status
- permission ServiceAccount/pacer may patch prepulls/status.pullpace.dev
- permission ServiceAccount/pacer may patch pullbudgets/status.pullpace.dev
- permission ServiceAccount/pacer may patch replicasets.apps
- permission ServiceAccount/pacer may update mutatingwebhookconfigurations.admissionregistration.k8s.io
  pacer
- permission ServiceAccount/pacer may update pacepolicies/status.pullpace.dev
- permission ServiceAccount/pacer may update pullbudgets/status.pullpace.dev
- permission ServiceAccount/pacer may watch analysisruns.argoproj.io
- permission ServiceAccount/pacer may watch daemonsets.apps
- permission ServiceAccount/pacer may watch deployments.apps
- permission ServiceAccount/pacer may watch jobs.batch
- permission ServiceAccount/pacer may watch mutatingwebhookconfigurations.admissionregistration.k8s.io
- permission ServiceAccount/pacer may watch namespaces
- permission ServiceAccount/pacer may watch nodeclaims.karpenter.sh
- permission ServiceAccount/pacer may watch nodepools.karpenter.sh
- permission ServiceAccount/pacer may watch nodes
- permission ServiceAccount/pacer may watch pacepolicies.pullpace.dev
- permission ServiceAccount/pacer may watch pods
- permission ServiceAccount/pacer may watch prepulls.pullpace.dev
- permission ServiceAccount/pacer may watch pullbudgets.pullpace.dev
- permission ServiceAccount/pacer may watch replicasets.apps
- permission ServiceAccount/pacer may watch rollouts.argoproj.io
- permission ServiceAccount/pacer-failsafe in pullpace-system may create leases.coordination.k8s.io
- permission ServiceAccount/pacer-failsafe in pullpace-system may get leases.coordination.k8s.io
  pullpace-failsafe
- permission ServiceAccount/pacer-failsafe in pullpace-system may get leases.coordination.k8s.io
  pullpace-turn
- permission ServiceAccount/pacer-failsafe in pullpace-system may update leases.coordination.k8s.io
  pullpace-failsafe
- permission ServiceAccount/pacer-failsafe may create events
- permission ServiceAccount/pacer-failsafe may create events.events.k8s.io
- permission ServiceAccount/pacer-failsafe may get deployments.apps
- permission ServiceAccount/pacer-failsafe may get jobs.batch
- permission ServiceAccount/pacer-failsafe may get nodes
- permission ServiceAccount/pacer-failsafe may get pods
- permission ServiceAccount/pacer-failsafe may list deployments.apps
- permission ServiceAccount/pacer-failsafe may list jobs.batch
- permission ServiceAccount/pacer-failsafe may list nodes
- permission ServiceAccount/pacer-failsafe may list pods
- permission ServiceAccount/pacer-failsafe may patch deployments.apps
- permission ServiceAccount/pacer-failsafe may patch events
- permission ServiceAccount/pacer-failsafe may patch events.events.k8s.io
- permission ServiceAccount/pacer-failsafe may patch jobs.batch
- permission ServiceAccount/pacer-failsafe may patch nodes
- permission ServiceAccount/pacer-failsafe may patch pods
- permission ServiceAccount/pacer-failsafe may watch deployments.apps
- permission ServiceAccount/pacer-failsafe may watch jobs.batch
- permission ServiceAccount/pacer-failsafe may watch nodes
- permission ServiceAccount/pacer-failsafe may watch pods
- permission ServiceAccount/pacer-probe in pullpace-system may get configmaps
- permission ServiceAccount/pacer-probe in pullpace-system may list configmaps
- permission ServiceAccount/pacer-probe in pullpace-system may patch configmaps
- permission ServiceAccount/pacer-probe in pullpace-system may watch configmaps
effects:
  "": {}
  --is-upgrade:
    adds:
    - setting Deployment/pacer .metadata.annotations.pullpace.dev/budgets="none"
    removes:
    - object ClusterRole/pacer-registries
    - object ClusterRoleBinding/pacer-registries
    - permission ServiceAccount/pacer may create pullbudgets.pullpace.dev
    - permission ServiceAccount/pacer may delete pullbudgets.pullpace.dev
  --set controller.replicas=3,controller.resources.limits.memory=2Gi,controller.pod.nodeSelector.pool=infra:
    adds:
    - setting Deployment/pacer .spec.replicas="3"
    - setting Deployment/pacer .spec.template.spec.containers[pacer].resources.limits.memory="2Gi"
    - setting Deployment/pacer .spec.template.spec.nodeSelector.pool="infra"
    removes:
    - setting Deployment/pacer .spec.replicas="2"
    - setting Deployment/pacer .spec.template.spec.containers[pacer].resources.limits.memory="1Gi"
    - setting Deployment/pacer .spec.template.spec.containers[pacer].resources.requests.cpu="50m"
    - setting Deployment/pacer .spec.template.spec.containers[pacer].resources.requests.memory="64Mi"
  --set crds.install=false:
    removes:
    - object CustomResourceDefinition/pacepolicies.pullpace.dev
    - object CustomResourceDefinition/prepulls.pullpace.dev
    - object CustomResourceDefinition/pullbudgets.pullpace.dev
    - setting CustomResourceDefinition/pacepolicies.pullpace.dev is kept
    - setting CustomResourceDefinition/prepulls.pullpace.dev is kept
    - setting CustomResourceDefinition/pullbudgets.pullpace.dev is kept
  --set crds.keep=false:
    removes:
    - setting CustomResourceDefinition/pacepolicies.pullpace.dev is kept
    - setting CustomResourceDefinition/prepulls.pullpace.dev is kept
    - setting CustomResourceDefinition/pullbudgets.pullpace.dev is kept
  --set egress.httpsProxy=http://proxy.example:3128,egress.noProxy=.a.example:
    adds:
    - object ConfigMap/pacer-egress
    - setting ConfigMap/pacer-egress .data.authorities=""
    - setting ConfigMap/pacer-egress .data.httpsProxy="http://proxy.example:3128"
    - setting ConfigMap/pacer-egress .data.noProxy=".a.example"
    - setting ConfigMap/pacer-egress .metadata.namespace="pullpace-system"
    - setting Deployment/pacer .spec.template.metadata.annotations.pullpace.dev/egress="a90d281f809a"
  --set evictions=false:
    removes:
    - object ClusterRole/pacer-evictions
    - object ClusterRoleBinding/pacer-evictions
    - permission ServiceAccount/pacer may create pods/eviction
  --set failsafe.replicas=2,failsafe.pod.priorityClassName=high:
    adds:
    - setting Deployment/pacer-failsafe .spec.replicas="2"
    - setting Deployment/pacer-failsafe .spec.template.spec.priorityClassName="high"
    removes:
    - setting Deployment/pacer-failsafe .spec.replicas="1"
    - setting Deployment/pacer-failsafe .spec.template.spec.priorityClassName="system-cluster-critical"
  --set image=r.example/pacer:v2,imagePullSecrets[0].name=corp:
    adds:
    - setting Deployment/pacer .spec.template.spec.containers[pacer].image="r.example/pacer:v2"
    - setting Deployment/pacer .spec.template.spec.imagePullSecrets[corp].name="corp"
    - setting Deployment/pacer-failsafe .spec.template.spec.containers[failsafe].image="r.example/pacer:v2"
    - setting Deployment/pacer-failsafe .spec.template.spec.imagePullSecrets[corp].name="corp"
    removes:
    - setting Deployment/pacer .spec.template.spec.containers[pacer].image="ghcr.io/pullpace/pacer:dev"
    - setting Deployment/pacer-failsafe .spec.template.spec.containers[failsafe].image="ghcr.io/pullpace/pacer:dev"
  --set imageRegistry=r.example/mirror/:
    adds:
    - setting Deployment/pacer .spec.template.spec.containers[pacer].image="r.example/mirror/pacer:dev"
    - setting Deployment/pacer-failsafe .spec.template.spec.containers[failsafe].image="r.example/mirror/pacer:dev"
    removes:
    - setting Deployment/pacer .spec.template.spec.containers[pacer].image="ghcr.io/pullpace/pacer:dev"
    - setting Deployment/pacer-failsafe .spec.template.spec.containers[failsafe].image="ghcr.io/pullpace/pacer:dev"
  --set mode=Enforce --is-upgrade:
    adds:
    - object PacePolicy/default
    - setting Deployment/pacer .metadata.annotations.pullpace.dev/budgets="none"
    - setting PacePolicy/default .spec.mode="Enforce"
    - setting PacePolicy/default .spec.placement.rebalance="true"
    - setting PacePolicy/default .spec.placement.spareCopies="true"
    removes:
    - object ClusterRole/pacer-registries
    - object ClusterRoleBinding/pacer-registries
    - permission ServiceAccount/pacer may create pullbudgets.pullpace.dev
    - permission ServiceAccount/pacer may delete pullbudgets.pullpace.dev
  --set mode=Enforce,nodeWaves=true:
    adds:
    - object ClusterRole/pacer-node-waves
    - object ClusterRoleBinding/pacer-node-waves
    - object PacePolicy/default
    - permission ServiceAccount/pacer may patch nodepools.karpenter.sh
    - permission ServiceAccount/pacer may patch nodes
    - permission ServiceAccount/pacer may patch nodes/status
    - setting PacePolicy/default .spec.mode="Enforce"
    - setting PacePolicy/default .spec.nodes.hold="true"
    - setting PacePolicy/default .spec.placement.rebalance="true"
    - setting PacePolicy/default .spec.placement.spareCopies="true"
  --set mode=Shadow:
    adds:
    - object PacePolicy/default
    - setting PacePolicy/default .spec.mode="Shadow"
    - setting PacePolicy/default .spec.placement.rebalance="true"
    - setting PacePolicy/default .spec.placement.spareCopies="true"
  --set nodeWaves=true:
    adds:
    - object ClusterRole/pacer-node-waves
    - object ClusterRoleBinding/pacer-node-waves
    - permission ServiceAccount/pacer may patch nodepools.karpenter.sh
    - permission ServiceAccount/pacer may patch nodes
    - permission ServiceAccount/pacer may patch nodes/status
  --set registries=false:
    adds:
    - setting Deployment/pacer .metadata.annotations.pullpace.dev/budgets="none"
    removes:
    - object ClusterRole/pacer-registries
    - object ClusterRoleBinding/pacer-registries
    - permission ServiceAccount/pacer may create pullbudgets.pullpace.dev
    - permission ServiceAccount/pacer may delete pullbudgets.pullpace.dev
  --set registries=null: {}
  --set registries=null --is-upgrade:
    adds:
    - setting Deployment/pacer .metadata.annotations.pullpace.dev/budgets="none"
    removes:
    - object ClusterRole/pacer-registries
    - object ClusterRoleBinding/pacer-registries
    - permission ServiceAccount/pacer may create pullbudgets.pullpace.dev
    - permission ServiceAccount/pacer may delete pullbudgets.pullpace.dev
  --set registries=true --is-upgrade: {}
  --set trace=64Mi:
    adds:
    - setting Deployment/pacer .spec.template.spec.containers[pacer].args[]="--trace=64Mi"
