apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: short-window
  story: >-
    The last step finds the quota nearly spent, and it returns within minutes. Nodes that arrive before that would be throttled
    for their DaemonSet, so Pace asks for them one boot before their quota.
spec:
  horizon: 1h
  registries:
  - {name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 40, window: 5m}]}
  images: [{name: agent}, {name: api}, {name: web}, {name: cart}, {name: mail}, {name: pay}, {name: auth}]
  nodePools:
  - {name: pa, nodes: 0, podsPerNode: 4, daemonSets: [agent], autoscaler: {type: Karpenter, max: 90, boot: {uniform: {min: 30s, max: 50s}}}}
  workloads: [{name: api, replicas: 0}, {name: web, replicas: 0}, {name: cart, replicas: 0}, {name: mail, replicas: 0}, {name: pay, replicas: 0}, {name: auth, replicas: 0}]
  timeline:
  - {at: 10s, scale: {workload: api, replicas: 2}}
  - {at: 10s, scale: {workload: web, replicas: 2}}
  - {at: 10s, scale: {workload: cart, replicas: 2}}
  - {at: 10s, scale: {workload: mail, replicas: 2}}
  - {at: 10s, scale: {workload: pay, replicas: 2}}
  - {at: 10s, scale: {workload: auth, replicas: 2}}
  - {at: 80s, scale: {workload: api, replicas: 10}}
  - {at: 80s, scale: {workload: web, replicas: 10}}
  - {at: 80s, scale: {workload: cart, replicas: 10}}
  - {at: 80s, scale: {workload: mail, replicas: 10}}
  - {at: 80s, scale: {workload: pay, replicas: 10}}
  - {at: 80s, scale: {workload: auth, replicas: 10}}
  - {at: 180s, scale: {workload: api, replicas: 15}}
  - {at: 180s, scale: {workload: web, replicas: 15}}
  - {at: 180s, scale: {workload: cart, replicas: 15}}
  - {at: 180s, scale: {workload: mail, replicas: 15}}
  - {at: 180s, scale: {workload: pay, replicas: 15}}
  - {at: 180s, scale: {workload: auth, replicas: 15}}
  goals: [{policy: pace, metric: throttledAttempts, op: "==", value: 0}, {policy: pace, metric: unfinishedPods, op: "==", value: 0}]
