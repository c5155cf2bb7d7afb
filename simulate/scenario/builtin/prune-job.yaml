# A cron job frees disk space by removing unused images, and some that are in use. Two hours later,
# the first scale-up of the day finds the image caches of all nodes empty. With Pace, its pods are
# placed on the few nodes that pull the image first.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: prune-job, story: a prune job empties the caches hours before a scale-up}
spec:
  seed: 3
  horizon: 12h
  registries:
  - name: hub
    host: docker.io
    limiters:
    - {type: FixedWindow, per: EgressIP, counts: Pull, limit: 40, window: 1h}
  egress:
  - {name: nat}
  nodePools:
  - {name: general, nodes: 100, egress: nat, zones: [a, b], nic: 10Gbps, podsPerNode: 10}
  images:
  - {name: api, registry: hub, multiArch: true, layers: [{digest: api, size: 80Mi}]}
  workloads:
  - {name: api, image: api, replicas: 200, class: serving, startup: {uniform: {min: 2s, max: 8s}}}
  timeline:
  - {at: 4h, scale: {workload: api, replicas: 400}}
  faults:
  - {at: 2h, cachePurge: {pool: general, fraction: 1}}
  policies:
  - {name: none, unpaced: {}}
  - {name: parallel-5, fixedParallelism: {nodes: 5}}
  - {name: pace, pace: {}}
  goals:
  - {policy: pace, metric: throttled, op: "==", value: 0}
  - {policy: pace, metric: pulls, op: "<=", value: 40}
  - {policy: pace, metric: podReadySeconds.max, op: "<=", value: 1m}
  - {policy: none, metric: throttled, op: ">", value: 0}
