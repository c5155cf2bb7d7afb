# Jobs that all start on the hour. Fill in your nodes and your number of Jobs.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: hourly-jobs, story: 150 Jobs start at nine}
spec:
  start: "08:30"
  nodePools: [{name: nodes, nodes: 10}]
  workloads: [{name: job, kind: Job, count: 150, replicas: 0}]
  timeline: [{at: "09:00", scale: {workload: job, replicas: 1}}]
  goals: [{policy: pace, metric: unfinishedPods, op: "==", value: 0}]
