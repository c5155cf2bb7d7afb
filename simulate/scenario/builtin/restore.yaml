# After a restore, empty nodes start all workloads at once. Which class should go first? Fill in
# your nodes, services and replicas.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: restore, story: "an empty cluster starts everything at once, and one operator must be ready first"}
spec:
  nodePools: [{name: nodes, nodes: 30, cold: true}]
  workloads:
  - {name: operator, class: node-critical, replicas: 1, cold: true, startup: {constant: 10s}}
  - {name: service, count: 80, replicas: 3, cold: true, startup: {constant: 10s}}
  goals: [{policy: pace, metric: throttled, op: "==", value: 0}]
