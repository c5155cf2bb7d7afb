# Docker Hub with an account: pods that name the pull secret "hub" draw on it. Pace
# reads the limit with the same credentials, from a Secret of its own:
#   kubectl create secret docker-registry hub -n pullpace-system \
#     --docker-username="${HUB_USER:?}" --docker-password="${HUB_TOKEN:?}"
apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata: {name: docker-hub-account}
spec:
  registry: docker.io
  identity: Credentials
  match: {pullSecretNames: [hub]}
  credentials: {secretName: hub}
