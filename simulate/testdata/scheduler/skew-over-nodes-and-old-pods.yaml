apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: skew-over-nodes-and-old-pods
  story: The same with a skew of 1, which counts the old pods too.
spec:
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 1, window: 1h}]}, {name: own, host: own.example, limiters: []}]
  images: [{name: a, registry: hub}, {name: c, registry: hub}, {name: d, registry: hub}, {name: s1, registry: own}, {name: s2, registry: own}]
  nodePools: [{name: general, nodes: 12}]
  workloads:
  - {name: web, images: [s1, a], replicas: 3, topologySpreadConstraints: [{topologyKey: kubernetes.io/hostname, maxSkew: 1}]}
  - {name: other, image: c, replicas: 1}
  timeline:
  - {at: 10s, setImage: {workload: other, image: d}}
  - {at: 2m, setImage: {workload: web, image: s2}}
