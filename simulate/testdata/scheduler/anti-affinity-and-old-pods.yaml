apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: anti-affinity-and-old-pods
  story: The quota is spent, and old pods exclude their successors from the only nodes that have the image.
spec:
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 1, window: 1h}]}, {name: own, host: own.example, limiters: []}]
  images: [{name: a, registry: hub}, {name: c, registry: hub}, {name: d, registry: hub}, {name: s1, registry: own}, {name: s2, registry: own}]
  nodePools: [{name: general, nodes: 12}]
  workloads:
  - {name: web, images: [s1, a], replicas: 3, podAntiAffinity: [{topologyKey: kubernetes.io/hostname}]}
  - {name: other, image: c, replicas: 1}
  timeline:
  - {at: 10s, setImage: {workload: other, image: d}}
  - {at: 2m, setImage: {workload: web, image: s2}}
