# What the demo plays, simulated and then on a real cluster: three services of eight pods
# get a new image, 3 s apart, and the registry allows 12 pulls in 90 seconds. With every pod
# on a node of its own that is 24 pulls; in pairs it is 12.
# Each pod also has a sidecar, whose image does not change and comes from another registry.
# The demo then plays on: builds use up the limit, and the oldest node is lost.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: demo, story: three services of eight pods get a new image within seconds}
spec:
  horizon: 1h
  registries:
  - name: hub
    host: hub.test
    limiters:
    - {type: RollingLog, per: Account, counts: Pull, limit: 12, window: 90s}
    rtt: {constant: 5ms}
  - {name: infra, host: infra.test}
  nodePools:
  # 24 pods that start at once on a machine with 2 cores take about this long.
  - {name: general, nodes: 8, runtime: {sandbox: {constant: 10s}, start: {constant: 10s}}}
  # Each build machine that joins pulls once with the login of the services.
  - {name: builds, nodes: 0, daemonSets: [build]}
  images:
  - {name: old, registry: infra, layers: [{digest: program, size: 1Mi}]}
  - {name: proxy, registry: infra, layers: [{digest: program, size: 1Mi}, {digest: proxy, size: 64Ki}]}
  - {name: api, registry: hub, layers: [{digest: program, size: 1Mi}, {digest: api, size: 64Ki}]}
  - {name: web, registry: hub, layers: [{digest: program, size: 1Mi}, {digest: web, size: 64Ki}]}
  - {name: search, registry: hub, layers: [{digest: program, size: 1Mi}, {digest: search, size: 64Ki}]}
  - {name: build, registry: hub, layers: [{digest: build, size: 64Ki}]}
  workloads:
  - name: api
    image: old
    replicas: 8
    nodePools: [general]
    strategy: &surge {maxSurge: 100%, maxUnavailable: 0}
    initContainers: &sidecar [{name: proxy, image: proxy, restartPolicy: Always}]
  - {name: web, image: old, replicas: 8, nodePools: [general], strategy: *surge, initContainers: *sidecar}
  - {name: search, image: old, replicas: 8, nodePools: [general], strategy: *surge, initContainers: *sidecar}
  timeline:
  - {at: 0s, setImage: {workload: api, image: api}}
  - {at: 3s, setImage: {workload: web, image: web}}
  - {at: 6s, setImage: {workload: search, image: search}}
  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {}}
  goals:
  - {policy: pace, metric: throttled, op: "==", value: 0}
  - {policy: pace, metric: unfinishedPods, op: "==", value: 0}
