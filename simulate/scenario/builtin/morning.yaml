# Services scale up at 08:00, and an autoscaler adds nodes. With these numbers the pulls fit into
# the quota, so neither Pace nor the options help. Fill in your nodes, services and replicas.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: morning, story: "20 services grow at eight, and an autoscaler adds nodes for them"}
spec:
  start: "07:30"
  nodePools: [{name: nodes, nodes: 10, podsPerNode: 30, daemonSets: [logs, metrics], autoscaler: {type: Karpenter, max: 40}}]
  workloads: [{name: service, count: 20, replicas: 10, class: serving, startup: {constant: 10s}}]
  timeline: [{at: "08:00", scale: {workload: service, replicas: 40}}]
  options: [login, mirror]
  goals: [{policy: pace, metric: unfinishedPods, op: "==", value: 0}]
