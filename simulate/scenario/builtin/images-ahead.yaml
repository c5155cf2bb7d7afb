# Eighty services get their next version at 10:00. Docker Hub allows 100 anonymous pulls per hour.
# What if their images are pre-pulled from 08:00?
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: images-ahead
  story: 80 services get their next version at ten, with and without pre-pulling
spec:
  start: "08:00"
  nodePools: [{name: nodes, nodes: 40}]
  workloads: [{name: service, count: 80, replicas: 5}]
  timeline: [{at: "10:00", setImage: {workload: service}}]
  options:
  - name: images ahead
    timeline: [{at: "08:00", prePull: {workload: service}}]
  goals: [{policy: pace, metric: throttled, op: "==", value: 0}]
