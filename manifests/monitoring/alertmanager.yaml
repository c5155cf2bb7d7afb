# What to add to the configuration of Alertmanager, so that holds page nobody who can do
# nothing about them. A hold keeps a pod Pending and a Deployment short of its new pods for
# as long as the registry has no units; the usual alerts of kube-prometheus fire for both
# after 15 minutes.
#
# What inhibits is an alert that fires only while every hold of the workload is within its
# bound (pullpace.dev/hold-until). Once a bound has passed, or Pace is not scraped any
# more, everything pages again.
route:
  routes:
  # PaceHolding and PaceHoldingPod are for the rules below alone.
  - matchers: ['severity="none"', 'alertname=~"PaceHolding|PaceHoldingPod"']
    receiver: nobody
receivers:
- name: nobody
inhibit_rules:
# The very pod: an unscheduled one of a held workload, or one that only brings an image. A
# pod that is on a node, or that belongs to another workload, pages as ever.
- source_matchers: ['alertname="PaceHoldingPod"']
  target_matchers: ['alertname="KubePodNotReady"']
  equal: [cluster, namespace, pod]
# The very Deployment. RolloutStuck comes only where the progress deadline was not lifted,
# as for a Deployment that was written before its namespace was opted in.
- source_matchers: ['alertname="PaceHolding"', 'kind="Deployment"']
  target_matchers: ['alertname=~"KubeDeploymentReplicasMismatch|KubeDeploymentRolloutStuck"']
  equal: [cluster, namespace, deployment]
# The very Job.
- source_matchers: ['alertname="PaceHolding"', 'kind="Job"']
  target_matchers: ['alertname=~"KubeJobNotCompleted|KubeJobCompletion"']
  equal: [cluster, namespace, job_name]
# The very StatefulSet or DaemonSet, while Pace keeps its old pods. If its new images cannot
# be pulled, PaceReplacementFailing fires instead.
- source_matchers: ['alertname="PaceHolding"', 'kind="StatefulSet"']
  target_matchers: ['alertname="KubeStatefulSetUpdateNotRolledOut"']
  equal: [cluster, namespace, statefulset]
- source_matchers: ['alertname="PaceHolding"', 'kind="DaemonSet"']
  target_matchers: ['alertname="KubeDaemonSetRolloutStuck"']
  equal: [cluster, namespace, daemonset]
