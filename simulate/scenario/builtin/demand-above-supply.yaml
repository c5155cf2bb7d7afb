# Every ten minutes for two hours, 20 build pods start, each with its own image, on an account that
# allows 10 pulls in ten minutes. No ordering of pulls can make the last pod start sooner. After six
# windows Pace reports this (Hopeless) and stops holding new pods, instead of keeping an ever longer
# queue.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: demand-above-supply, story: demand that always exceeds the quota}
spec:
  seed: 17
  horizon: 12h
  registries:
  - name: hub
    host: docker.io
    limiters:
    - {type: RollingLog, per: EgressIP, counts: Pull, limit: 10, window: 10m}
  egress:
  - {name: nat}
  nodePools:
  - {name: general, nodes: 40, egress: nat, zones: [a, b], podsPerNode: 20}
  workloads:  # each of the 20 Jobs of a batch has its own image, so sharing a node saves no pull
  - {name: batch1, count: 20, kind: Job, replicas: 0, class: batch}
  - {name: batch2, count: 20, kind: Job, replicas: 0, class: batch}
  - {name: batch3, count: 20, kind: Job, replicas: 0, class: batch}
  - {name: batch4, count: 20, kind: Job, replicas: 0, class: batch}
  - {name: batch5, count: 20, kind: Job, replicas: 0, class: batch}
  - {name: batch6, count: 20, kind: Job, replicas: 0, class: batch}
  - {name: batch7, count: 20, kind: Job, replicas: 0, class: batch}
  - {name: batch8, count: 20, kind: Job, replicas: 0, class: batch}
  - {name: batch9, count: 20, kind: Job, replicas: 0, class: batch}
  - {name: batch10, count: 20, kind: Job, replicas: 0, class: batch}
  - {name: batch11, count: 20, kind: Job, replicas: 0, class: batch}
  - {name: batch12, count: 20, kind: Job, replicas: 0, class: batch}
  timeline:
  - {at: 0m, scale: {workload: batch1, replicas: 1}}
  - {at: 10m, scale: {workload: batch2, replicas: 1}}
  - {at: 20m, scale: {workload: batch3, replicas: 1}}
  - {at: 30m, scale: {workload: batch4, replicas: 1}}
  - {at: 40m, scale: {workload: batch5, replicas: 1}}
  - {at: 50m, scale: {workload: batch6, replicas: 1}}
  - {at: 60m, scale: {workload: batch7, replicas: 1}}
  - {at: 70m, scale: {workload: batch8, replicas: 1}}
  - {at: 80m, scale: {workload: batch9, replicas: 1}}
  - {at: 90m, scale: {workload: batch10, replicas: 1}}
  - {at: 100m, scale: {workload: batch11, replicas: 1}}
  - {at: 110m, scale: {workload: batch12, replicas: 1}}
  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {}}
  goals:
  - {policy: pace, metric: unfinishedPods, op: "==", value: 0}
  - {policy: pace, metric: lastPullStartSeconds, op: ">=", value: 230m}  # 240 pulls need 24 windows
  - {policy: pace, metric: throttled, op: ">", value: 0}                 # after Pace stops holding
  - {policy: none, metric: throttled, op: ">", value: 1000}
