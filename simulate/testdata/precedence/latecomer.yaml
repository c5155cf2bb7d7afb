# The DaemonSets of a large scale-up need more than the quota. Two small services grow 25 s later, one of them on fixed nodes.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: latecomer}
spec:
  horizon: 1h
  registries:
  - {name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 40, window: 5m}]}
  images: [{name: agent}, {name: logs}, {name: api}, {name: web}, {name: cart}, {name: mail}, {name: pay}, {name: auth}, {name: small}, {name: fixed}]
  nodePools:
  - {name: pc, nodes: 1, podsPerNode: 2, daemonSets: [agent, logs], autoscaler: {type: Karpenter, max: 90, boot: {uniform: {min: 30s, max: 50s}}}}
  - {name: fix, nodes: 5}
  workloads:
  - {name: api, replicas: 0, nodePools: [pc]}
  - {name: web, replicas: 0, nodePools: [pc]}
  - {name: cart, replicas: 0, nodePools: [pc]}
  - {name: mail, replicas: 0, nodePools: [pc]}
  - {name: pay, replicas: 0, nodePools: [pc]}
  - {name: auth, replicas: 0, nodePools: [pc]}
  - {name: small, replicas: 1, nodePools: [pc]}
  - {name: fixed, replicas: 1, nodePools: [fix]}
  timeline:
  - {at: 140s, scale: {workload: api, replicas: 8}}
  - {at: 140s, scale: {workload: web, replicas: 8}}
  - {at: 140s, scale: {workload: cart, replicas: 8}}
  - {at: 140s, scale: {workload: mail, replicas: 8}}
  - {at: 140s, scale: {workload: pay, replicas: 8}}
  - {at: 140s, scale: {workload: auth, replicas: 8}}
  - {at: 165s, scale: {workload: small, replicas: 4}}
  - {at: 165s, scale: {workload: fixed, replicas: 4}}
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {}}]
