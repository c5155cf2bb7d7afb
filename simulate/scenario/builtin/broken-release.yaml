# A release reaches the cluster half an hour before its database image is pushed, and the pull secret
# of its wiki has expired. Both workloads delete their pod first, so both are down until their pulls
# succeed. Pace keeps the old pods running meanwhile.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: broken-release, story: a release meets a missing tag and a denied pull}
spec:
  horizon: 3h
  registries:
  - {name: own, host: registry.example.com}
  nodePools:
  - {name: general, nodes: 6}
  images:
  - {name: db, count: 2, registry: own}
  - {name: wiki, count: 2, registry: own}
  workloads:
  - {name: db, kind: StatefulSet, image: db-1, replicas: 1}
  - {name: wiki, image: wiki-1, replicas: 1, strategy: {type: Recreate}}
  timeline:
  - {at: 5m, setImage: {workload: db, image: db-2}}
  - {at: 5m, setImage: {workload: wiki, image: wiki-2}}
  faults:
  - {at: 0s, for: 35m, imageFailure: {image: db-2, mode: Missing}}
  - {at: 0s, for: 1h, imageFailure: {image: wiki-2, mode: Denied}}
  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {}}
  goals:
  - {policy: pace, metric: unfinishedPods, op: "==", value: 0}
