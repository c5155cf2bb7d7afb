apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: always-on-cri-o
  story: Each pod pays for its start on any node, so pods wait for their quota as they do on fixed nodes.
spec:
  nodePools: [{name: pool, nodes: 2, podsPerNode: 20, runtime: {type: CRI-O}, autoscaler: {type: Karpenter, max: 20}}]
  workloads: [{name: web, replicas: 1, imagePullPolicy: Always}]
  timeline: [{at: 0s, scale: {workload: web, replicas: 200}}]
  goals: [{policy: pace, metric: throttledAttempts, op: "==", value: 0}]
