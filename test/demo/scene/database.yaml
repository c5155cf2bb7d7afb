# The last part of the demo: a database gets a new image while its registry is down for 25 seconds.
# A StatefulSet deletes its pod before it creates the new one.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: demo-database, story: a database gets a new image while its registry is down}
spec:
  horizon: 1h
  registries:
  - {name: vendor, host: vendor.test, rtt: {constant: 5ms}}
  - {name: infra, host: infra.test}
  nodePools:
  # One pod that starts alone on a machine with 2 cores takes about this long.
  - {name: general, nodes: 7, runtime: {sandbox: {constant: 1s}, start: {constant: 1s}}}
  images:
  - {name: old, registry: infra, layers: [{digest: program, size: 1Mi}]}
  - {name: db, registry: vendor, layers: [{digest: program, size: 1Mi}, {digest: db, size: 64Ki}]}
  workloads:
  - {name: db, kind: StatefulSet, image: old, replicas: 1}
  faults:
  # The outage ends before a kubelet's third attempt, which comes after at least 30 s.
  - {at: 0s, for: 25s, outage: {registry: vendor, mode: "503"}}
  timeline:
  - {at: 0s, setImage: {workload: db, image: db}}
  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {}}
