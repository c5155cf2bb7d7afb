# A release, with and without credentials for the registry. Fill in your nodes, services and
# replicas.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: release, story: "40 services get their next version at once, with and without Docker Hub credentials"}
spec:
  nodePools: [{name: nodes, nodes: 20}]
  workloads: [{name: service, count: 40, replicas: 5}]
  timeline: [{at: 0s, setImage: {workload: service}}]  # a new image; image: names one, else it is the next version
  options: [login]
  goals: [{policy: pace, metric: throttled, op: "==", value: 0}]
