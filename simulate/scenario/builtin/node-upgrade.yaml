# An upgrade replaces all nodes, five at a time. Fill in your nodes, and your services by the
# registry of their images.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: node-upgrade, story: "60 nodes are replaced within an hour, compared with credentials, a mirror and peer-to-peer sharing"}
spec:
  nodePools: [{name: nodes, nodes: 60, nic: 5Gbps, daemonSets: [cni, logs, metrics]}]
  workloads:
  - {name: service, count: 15, replicas: 8}             # from Docker Hub
  - {name: quay.io/team/other, count: 10, replicas: 8}  # from a registry without a limit
  timeline: [{at: 0s, replaceNodes: {pool: nodes, step: 5, every: 5m}}]
  options: [login, mirror, peers]
  goals: [{policy: pace, metric: unfinishedPods, op: "==", value: 0}]
