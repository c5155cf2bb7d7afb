apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: evictions-expire
  story: >-
    Two evictions every 45 minutes stay below the limit of 6 an hour, so no pod waits for the end of a 4 minute outage.
spec:
  horizon: 4h
  registries:
  - {name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 1000, window: 6h}]}
  nodePools:
  - {name: general, nodes: 30}
  workloads:
  - {name: web, replicas: 2}
  faults:
  - {at: 600s, for: 4m, outage: {registry: hub, mode: '503'}}
  - {at: 3300s, for: 4m, outage: {registry: hub, mode: '503'}}
  - {at: 6000s, for: 4m, outage: {registry: hub, mode: '503'}}
  - {at: 8700s, for: 4m, outage: {registry: hub, mode: '503'}}
  timeline:
  - {at: 480s, setImage: {workload: web}}
  - {at: 601s, scale: {workload: web, replicas: 3}}
  - {at: 3000s, scale: {workload: web, replicas: 2}}
  - {at: 3180s, setImage: {workload: web}}
  - {at: 3301s, scale: {workload: web, replicas: 3}}
  - {at: 5700s, scale: {workload: web, replicas: 2}}
  - {at: 5880s, setImage: {workload: web}}
  - {at: 6001s, scale: {workload: web, replicas: 3}}
  - {at: 8400s, scale: {workload: web, replicas: 2}}
  - {at: 8580s, setImage: {workload: web}}
  - {at: 8701s, scale: {workload: web, replicas: 3}}
  goals:
  - {policy: pace, metric: podReadySeconds.max, op: <, value: 4m}
