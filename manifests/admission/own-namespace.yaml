# RBAC cannot limit by name what an account creates. Without this policy the controller could run a pod as another
# service account of its namespace, or request such a token through a Secret, and a probe could change the
# controller's proxy. Requests of other users are not validated.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: pacer-own-namespace
spec:
  failurePolicy: Fail
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: pullpace-system}
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE, DELETE], resources: [secrets, configmaps]}
    - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE, DELETE], resources: [deployments, daemonsets]}
  matchConditions:
  - name: by-the-controller-or-a-probe
    expression: >-
      request.userInfo.?username.orValue('') in
      ['system:serviceaccount:pullpace-system:pacer', 'system:serviceaccount:pullpace-system:pacer-probe']
  variables:
  - {name: it, expression: "request.operation == 'DELETE' ? dyn(oldObject) : dyn(object)"}
  - {name: runsPods, expression: "request.resource.group == 'apps' && request.operation != 'DELETE'"}
  - {name: pod, expression: "variables.it.spec.template.spec"}
  validations:
  - message: "Pace may write only the TLS Secret pullpace-webhook."
    expression: >-
      request.resource.resource != 'secrets' || variables.it.metadata.name == 'pullpace-webhook' &&
      (request.operation != 'CREATE' || variables.it.type == 'kubernetes.io/tls')
  - message: "Pace may write only the ConfigMaps of its probes."
    expression: "request.resource.resource != 'configmaps' || variables.it.metadata.name.startsWith('pullpace-probe-')"
  - message: "Pace may write only the Deployments and DaemonSets of its probes."
    expression: "request.resource.group != 'apps' || variables.it.metadata.name.startsWith('pacer-probe-')"
  # With the controller's label, a pod would receive admission requests from the Service.
  - message: "A probe is one pod, or one on each node, with the label and the service account pacer-probe."
    expression: >-
      !variables.runsPods || variables.it.spec.?replicas.orValue(1) <= 1 &&
      variables.it.spec.template.metadata.?labels[?'app.kubernetes.io/name'].orValue('') == 'pacer-probe' &&
      variables.pod.?serviceAccountName.orValue('') == 'pacer-probe'
  - message: "A probe has no privileges, no volumes, no Secrets and no access to its node."
    expression: >-
      !variables.runsPods ||
      variables.pod.all(k, k in ['affinity', 'automountServiceAccountToken', 'containers', 'dnsConfig', 'dnsPolicy',
      'enableServiceLinks', 'imagePullSecrets', 'nodeSelector', 'priorityClassName', 'restartPolicy', 'runtimeClassName',
      'schedulerName', 'securityContext', 'serviceAccount', 'serviceAccountName', 'terminationGracePeriodSeconds',
      'tolerations', 'topologySpreadConstraints']) &&
      variables.pod.?securityContext.?runAsNonRoot.orValue(false) &&
      variables.pod.containers.all(c,
      c.all(k, k in ['args', 'env', 'image', 'imagePullPolicy', 'name', 'resources', 'securityContext',
      'terminationMessagePath', 'terminationMessagePolicy']) &&
      c.?env.orValue([]).all(e, e.?valueFrom.orValue({}).all(k, k in ['configMapKeyRef', 'fieldRef', 'resourceFieldRef'])) &&
      !c.?securityContext.?allowPrivilegeEscalation.orValue(true) && c.securityContext.?runAsNonRoot.orValue(true) &&
      size(c.securityContext.?capabilities.?add.orValue([])) == 0)
  # With webhook.hostNetwork, the namespace does not enforce the restricted Pod Security Standard.
  - message: "A probe may not loosen seccomp, AppArmor or SELinux, or set an unsafe sysctl."
    expression: >-
      !variables.runsPods ||
      variables.pod.?securityContext.?seccompProfile.hasValue() &&
      variables.pod.securityContext.?sysctls.orValue([]).all(s, s.name.matches('^net[.]ipv4[.](ip_local_|ip_unprivileged_port_start|ping_group_range|tcp_)')) &&
      ([variables.pod.securityContext] + variables.pod.containers.map(c, c.?securityContext.orValue({}))).all(s,
      s.?seccompProfile.?type.orValue('') != 'Unconfined' && s.?appArmorProfile.?type.orValue('') != 'Unconfined' &&
      s.?procMount.orValue('Default') == 'Default' && s.?seLinuxOptions.orValue({}).all(k, k == 'level' ||
      k == 'type' && s.seLinuxOptions.type in ['container_t', 'container_init_t', 'container_kvm_t', 'container_engine_t']))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: pacer-own-namespace
spec:
  policyName: pacer-own-namespace
  validationActions: [Deny]
