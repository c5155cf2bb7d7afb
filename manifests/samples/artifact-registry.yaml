# Google Artifact Registry: the requests that a project may send in one region
# (docs/reference/registries.md). No header tells what is left.
apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata: {name: artifact-registry}
spec:
  registry: europe-docker.pkg.dev
  identity: NodeCredentials
  limit: {source: Fixed, counts: Requests, pulls: 60000, window: 1m}
