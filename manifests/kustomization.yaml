# Everything that Pace is in a cluster: kubectl apply -k manifests
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- controller/namespace.yaml
- controller/quota.yaml
- crd/pullpace.dev_pullbudgets.yaml
- crd/pullpace.dev_pacepolicies.yaml
- crd/pullpace.dev_prepulls.yaml
- admission/updates.yaml
- admission/creates.yaml
- admission/own-namespace.yaml
- admission/failing-holds.yaml
- admission/recreate.yaml
- rbac/controller.yaml
- rbac/evictions.yaml
- rbac/prepulls.yaml
- rbac/probe.yaml
- rbac/registries.yaml
- rbac/replacements.yaml
- rbac/replicasets.yaml
- rbac/rollouts.yaml
- rbac/selectors.yaml
- rbac/users.yaml
- controller/deployment.yaml
- controller/service.yaml
- failsafe/rbac.yaml
- failsafe/deployment.yaml
- controller/webhook.yaml
labels:
- pairs:
    app.kubernetes.io/part-of: pullpace
images:
- name: ghcr.io/pullpace/pacer
  newTag: dev
