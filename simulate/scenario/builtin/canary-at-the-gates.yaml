# An Argo Rollouts canary updates 200 nodes in five steps. Each of the last three steps needs half
# of the registry's hourly quota. Argo starts a step as soon as the previous one is ready, so the
# fourth finds no quota left, and its pods stay in ImagePullBackOff until the hour is over. With
# Pace's analysis before each step, the Rollout waits before it creates any pod. It takes about as
# long, but no pull is throttled.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: canary-at-the-gates, story: a canary of a fleet on a small quota waits at its gates}
spec:
  seed: 29
  horizon: 12h
  registries:
  - name: hub
    host: docker.io
    limiters:
    - {type: RollingLog, per: EgressIP, counts: Pull, limit: 100, window: 1h}
  egress:
  - {name: nat, bandwidth: 10Gbps}
  nodePools:
  - {name: general, nodes: 200, egress: nat, zones: [a, b, c], nic: 10Gbps, podsPerNode: 2}
  images:
  - {name: agent-v1, registry: hub, multiArch: true, layers: [{digest: base, size: 40Mi}, {digest: v1, size: 60Mi}]}
  - {name: agent-v2, registry: hub, multiArch: true, layers: [{digest: base, size: 40Mi}, {digest: v2, size: 60Mi}]}
  workloads:
  - name: agent
    kind: Rollout
    image: agent-v1
    replicas: 200
    class: serving
    startup: {constant: 20s}
    steps:                   # as in Argo; a gate stands for an analysis by the template pull-budget
    - gate: {}               # 20 pods
    - setWeight: 10
    - pause: {duration: 10m}
    - gate: {}               # 30 more
    - setWeight: 25
    - gate: {}               # 50 more
    - setWeight: 50
    - gate: {}               # and 50
    - setWeight: 75
    - gate: {}               # the jump to all
  timeline:
  - {at: 10m, setImage: {workload: agent, image: agent-v2}}
  policies:
  - {name: none, unpaced: {}}    # without Pace, the gates are always open
  - {name: pace, pace: {}}
  goals:
  - {policy: pace, metric: throttled, op: "==", value: 0}
  - {policy: pace, metric: unfinishedPods, op: "==", value: 0}
  - {policy: pace, metric: podReadySeconds.max, op: "<=", value: 75m}   # a pause of 10 minutes, one window, and the starts
  - {policy: none, metric: throttled, op: ">", value: 0}
  - {policy: none, metric: podReadySeconds.max, op: ">", value: 30m}
