# Every ten minutes for two hours, 20 build pods start, each with its own image, on an account that
# allows 10 pulls in ten minutes. No ordering of pulls can make the last pod start sooner. After six
# windows Pace reports this (Hopeless) and stops holding new pods, instead of keeping an ever longer
# queue. For three hours, a second namespace also starts one build every ten minutes.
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
  images:
  - {name: build-1, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-1, size: 20Mi}]}
  - {name: build-2, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-2, size: 20Mi}]}
  - {name: build-3, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-3, size: 20Mi}]}
  - {name: build-4, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-4, size: 20Mi}]}
  - {name: build-5, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-5, size: 20Mi}]}
  - {name: build-6, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-6, size: 20Mi}]}
  - {name: build-7, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-7, size: 20Mi}]}
  - {name: build-8, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-8, size: 20Mi}]}
  - {name: build-9, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-9, size: 20Mi}]}
  - {name: build-10, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-10, size: 20Mi}]}
  - {name: build-11, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-11, size: 20Mi}]}
  - {name: build-12, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-12, size: 20Mi}]}
  - {name: build-13, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-13, size: 20Mi}]}
  - {name: build-14, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-14, size: 20Mi}]}
  - {name: build-15, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-15, size: 20Mi}]}
  - {name: build-16, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-16, size: 20Mi}]}
  - {name: build-17, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-17, size: 20Mi}]}
  - {name: build-18, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: build-18, size: 20Mi}]}
  - {name: batch1, count: 20, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: batch1, size: 20Mi}]}
  - {name: batch2, count: 20, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: batch2, size: 20Mi}]}
  - {name: batch3, count: 20, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: batch3, size: 20Mi}]}
  - {name: batch4, count: 20, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: batch4, size: 20Mi}]}
  - {name: batch5, count: 20, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: batch5, size: 20Mi}]}
  - {name: batch6, count: 20, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: batch6, size: 20Mi}]}
  - {name: batch7, count: 20, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: batch7, size: 20Mi}]}
  - {name: batch8, count: 20, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: batch8, size: 20Mi}]}
  - {name: batch9, count: 20, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: batch9, size: 20Mi}]}
  - {name: batch10, count: 20, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: batch10, size: 20Mi}]}
  - {name: batch11, count: 20, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: batch11, size: 20Mi}]}
  - {name: batch12, count: 20, registry: hub, layers: [{digest: tools, size: 80Mi}, {digest: batch12, size: 20Mi}]}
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
  - {name: build-1, kind: Job, image: build-1, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-2, kind: Job, image: build-2, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-3, kind: Job, image: build-3, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-4, kind: Job, image: build-4, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-5, kind: Job, image: build-5, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-6, kind: Job, image: build-6, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-7, kind: Job, image: build-7, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-8, kind: Job, image: build-8, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-9, kind: Job, image: build-9, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-10, kind: Job, image: build-10, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-11, kind: Job, image: build-11, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-12, kind: Job, image: build-12, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-13, kind: Job, image: build-13, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-14, kind: Job, image: build-14, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-15, kind: Job, image: build-15, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-16, kind: Job, image: build-16, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-17, kind: Job, image: build-17, replicas: 0, cold: true, class: batch, namespace: builds}
  - {name: build-18, kind: Job, image: build-18, replicas: 0, cold: true, class: batch, namespace: builds}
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
  - {at: 0m, scale: {workload: build-1, replicas: 1}}
  - {at: 10m, scale: {workload: build-2, replicas: 1}}
  - {at: 20m, scale: {workload: build-3, replicas: 1}}
  - {at: 30m, scale: {workload: build-4, replicas: 1}}
  - {at: 40m, scale: {workload: build-5, replicas: 1}}
  - {at: 50m, scale: {workload: build-6, replicas: 1}}
  - {at: 60m, scale: {workload: build-7, replicas: 1}}
  - {at: 70m, scale: {workload: build-8, replicas: 1}}
  - {at: 80m, scale: {workload: build-9, replicas: 1}}
  - {at: 90m, scale: {workload: build-10, replicas: 1}}
  - {at: 100m, scale: {workload: build-11, replicas: 1}}
  - {at: 110m, scale: {workload: build-12, replicas: 1}}
  - {at: 120m, scale: {workload: build-13, replicas: 1}}
  - {at: 130m, scale: {workload: build-14, replicas: 1}}
  - {at: 140m, scale: {workload: build-15, replicas: 1}}
  - {at: 150m, scale: {workload: build-16, replicas: 1}}
  - {at: 160m, scale: {workload: build-17, replicas: 1}}
  - {at: 170m, scale: {workload: build-18, replicas: 1}}
  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {}}
  goals:
  - {policy: pace, metric: unfinishedPods, op: "==", value: 0}
  - {policy: pace, metric: lastPullStartSeconds, op: ">=", value: 250m}  # 258 pulls need 26 windows
  - {policy: pace, metric: throttled, op: ">", value: 0}                 # after Pace stops holding
  - {policy: none, metric: throttled, op: ">", value: 1000}
