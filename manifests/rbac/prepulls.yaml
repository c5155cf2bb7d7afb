# The permissions for pre-pulling. RBAC cannot limit which pods an account creates, so a policy does, and it is applied
# before the role. Without this file, PrePulls make no progress and report that in their status, and a
# held deletion rests on the quota and on probes of the registry.
#
# The controller creates and deletes only pre-pull pods: those of PrePulls, which wait at Pace's scheduling gate, and
# those that pull for the replacement of a running pod, which have waited before they are created. A pod that checks
# the image of a running pod has the second form. They run nothing, because their command is a file with the pod's name.
# The policy cannot inspect an image, so it also denies these pods all
# privileges. Requests of other users are not validated.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: pacer-prepulls
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [""]
      apiVersions: [v1]
      operations: [CREATE, DELETE]
      resources: [pods]
  matchConditions:
  - name: by-the-controller
    expression: "request.userInfo.?username.orValue('') == 'system:serviceaccount:pullpace-system:pacer'"
  # Every minute the controller tests its webhook with the dry run of a pod.
  - name: not-the-proof
    expression: "request.namespace != 'pullpace-system' || request.operation != 'CREATE' || !request.?dryRun.orValue(false)"
  # The dry run of a replacement shows what it will pull, and where it can run. It stores nothing.
  - name: not-a-replacement
    expression: >-
      request.operation != 'CREATE' || !request.?dryRun.orValue(false) || object.metadata.?generateName.orValue('') != 'pace-dry-run-'
  variables:
  # --pull-first-kube-system sets this to true. It stays the first variable, where patches find it.
  - {name: kubeSystem, expression: "false"}
  - name: pod
    expression: "request.operation == 'DELETE' ? dyn(oldObject) : dyn(object)"
  - name: pullsFirst
    expression: >-
      variables.pod.metadata.?labels[?'pullpace.dev/pulls-first'].hasValue() &&
      variables.pod.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'Pod' && o.apiVersion == 'v1' && o.?controller.orValue(false)) &&
      variables.pod.spec.containers.all(c, c.?command.orValue([]) == ['/pullpace.dev/not-run'])
  validations:
  # If a ResourceQuota rejects that dry run, the controller repeats it under this name, and reads the admitted pod from the denial.
  # The API server reports the first failed validation, so this one stays first.
  - expression: "variables.pod.metadata.?generateName.orValue('') != 'pace-dry-run-echo-'"
    message: "The admitted pod is too large to describe."
    messageExpression: >-
      (['pace-admitted', 'account,' + string(variables.pod.spec.?serviceAccountName.orValue(''))] +
      variables.pod.spec.?initContainers.orValue([]).map(c, 'init,%s,%s,%s'.format([c.name, c.imagePullPolicy, c.image])) +
      variables.pod.spec.containers.map(c, 'container,%s,%s,%s'.format([c.name, c.imagePullPolicy, c.image])) +
      variables.pod.spec.?volumes.orValue([]).map(v, has(v.image), 'volume,%s,%s,%s'.format([v.name, v.image.pullPolicy, v.image.reference])) +
      variables.pod.spec.?imagePullSecrets.orValue([]).map(s, 'secret,%s'.format([s.?name.orValue('')])) +
      variables.pod.spec.?nodeSelector.orValue({}).map(k, 'selector,%s,%s'.format([k, variables.pod.spec.nodeSelector[k]])) +
      variables.pod.spec.?tolerations.orValue([]).map(t,
      'toleration,%s,%s,%s,%s'.format([t.?key.orValue(''), t.?operator.orValue(''), t.?value.orValue(''), t.?effect.orValue('')]))).join('|')
  - expression: >-
      variables.pullsFirst ||
      variables.pod.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'PrePull' && o.apiVersion.startsWith('pullpace.dev/') && o.?controller.orValue(false))
    message: "Pace may make and delete pods of PrePulls only, and pods that pull for a replacement."
  - expression: >-
      request.operation == 'DELETE' || !variables.pullsFirst ||
      request.namespace != 'pullpace-system' && (request.namespace != 'kube-system' || variables.kubeSystem) &&
      namespaceObject.metadata.?labels[?'pullpace.dev/pace'].orValue('') == 'enabled'
    message: "Pace may pull for a replacement only in a namespace that is opted in."
  - expression: >-
      request.operation == 'DELETE' ||
      variables.pod.spec.containers.all(c, c.?command.orValue([]) == ['/pullpace.dev/not-run'] && !has(c.lifecycle) &&
      c.?volumeMounts.orValue([]).exists(m, m.mountPath == '/pullpace.dev')) &&
      size(variables.pod.spec.?initContainers.orValue([])) == 0
    message: >-
      Pace may make pods that run nothing only. If a webhook adds containers, make it skip pods with the label
      pullpace.dev/pre-pull.
  # A volume has the pod's name, or a token that the webhook of a cloud provider adds. Such a token is not valid for the
  # API server.
  - expression: >-
      request.operation == 'DELETE' || variables.pod.spec.?volumes.orValue([]).all(v,
      v.?downwardAPI.items.orValue([]).exists(i, true) && v.downwardAPI.items.all(i, i.?fieldRef.fieldPath.orValue('') == 'metadata.name') ||
      v.?projected.sources.orValue([]).exists(s, true) && v.projected.sources.all(s,
      s.?serviceAccountToken.audience.orValue('').matches('^(sts[.]|pods[.]eks[.]amazonaws[.]com$|api://AzureADTokenExchange)')))
    message: "Pace may make pods that run nothing only."
  # The lists include fields that admission plugins and common webhooks fill in. Some policies demand probes, which may
  # only connect to the pod itself.
  - expression: >-
      request.operation == 'DELETE' ||
      variables.pod.spec.all(k, k == 'nodeName' && variables.pullsFirst || k in ['activeDeadlineSeconds', 'affinity', 'automountServiceAccountToken', 'containers',
      'dnsConfig', 'dnsPolicy', 'enableServiceLinks', 'hostAliases', 'hostUsers', 'imagePullSecrets', 'nodeSelector', 'os',
      'overhead', 'preemptionPolicy', 'priority', 'priorityClassName', 'readinessGates', 'resources', 'restartPolicy',
      'runtimeClassName', 'schedulerName', 'schedulingGates', 'securityContext', 'serviceAccount', 'serviceAccountName',
      'terminationGracePeriodSeconds', 'tolerations', 'topologySpreadConstraints', 'volumes']) &&
      !variables.pod.spec.?automountServiceAccountToken.orValue(true) &&
      !variables.pod.spec.?priorityClassName.orValue('').startsWith('system-') &&
      variables.pod.spec.?securityContext.?runAsNonRoot.orValue(false) &&
      variables.pod.spec.containers.all(c,
      c.all(k, k in ['command', 'env', 'envFrom', 'image', 'imagePullPolicy', 'name', 'resizePolicy', 'resources',
      'securityContext', 'terminationMessagePath', 'terminationMessagePolicy', 'volumeMounts'] ||
      k in ['livenessProbe', 'readinessProbe'] && has(c[k].tcpSocket) && !has(c[k].tcpSocket.host)) &&
      c.?env.orValue([]).all(e, e.?valueFrom.orValue({}).all(k, k in ['configMapKeyRef', 'fieldRef', 'resourceFieldRef'])) &&
      c.?envFrom.orValue([]).all(e, e.all(k, k in ['configMapRef', 'prefix'])) &&
      !c.?securityContext.?allowPrivilegeEscalation.orValue(true) && c.securityContext.?runAsNonRoot.orValue(true) &&
      size(c.securityContext.?capabilities.?add.orValue([])) == 0)
    message: "A pre-pull pod has no privileges, no token for the API server, no Secrets and no access to its node."
  # The limits are about those of the restricted Pod Security Standard, which the pod's namespace need not enforce.
  - expression: >-
      request.operation == 'DELETE' ||
      variables.pod.spec.?securityContext.?seccompProfile.hasValue() &&
      variables.pod.spec.securityContext.?sysctls.orValue([]).all(s, s.name.matches('^net[.]ipv4[.](ip_local_|ip_unprivileged_port_start|ping_group_range|tcp_)')) &&
      ([variables.pod.spec.securityContext] + variables.pod.spec.containers.map(c, c.?securityContext.orValue({}))).all(s,
      s.?seccompProfile.?type.orValue('') != 'Unconfined' && s.?appArmorProfile.?type.orValue('') != 'Unconfined' &&
      s.?procMount.orValue('Default') == 'Default' && s.?seLinuxOptions.orValue({}).all(k, k == 'level' ||
      k == 'type' && s.seLinuxOptions.type in ['container_t', 'container_init_t', 'container_kvm_t', 'container_engine_t']))
    message: "A pre-pull pod may not loosen seccomp, AppArmor or SELinux, or set an unsafe sysctl."
  - expression: "request.namespace != 'pullpace-system' || variables.pod.metadata.?labels[?'app.kubernetes.io/name'].orValue('') != 'pacer'"
    message: "A pre-pull pod may not have the label by which the Service selects the controller."
  - expression: "request.operation == 'DELETE' || variables.pullsFirst || variables.pod.spec.?schedulingGates.orValue([]).exists(g, g.name == 'pullpace.dev/budget')"
    message: "Pace may make pods that wait for their turn only."
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: pacer-prepulls
spec:
  policyName: pacer-prepulls
  validationActions: [Deny]
---
# What the policy above bounds, and what is read and written of PrePulls.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pacer-prepulls
rules:
# One pod for each node that lacks an image, taken away when the node has it.
- apiGroups: [""]
  resources: [pods]
  verbs: [create, delete]
# How far PrePulls are. Finished ones go when they say so.
- apiGroups: [pullpace.dev]
  resources: [prepulls]
  verbs: [delete]
- apiGroups: [pullpace.dev]
  resources: [prepulls/status]
  verbs: [patch]
# How many pods a namespace may still have: a release is to find room beside these.
- apiGroups: [""]
  resources: [resourcequotas]
  verbs: [list]
# What the next pods of a StatefulSet pull.
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pacer-prepulls
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pacer-prepulls}
subjects:
- {kind: ServiceAccount, name: pacer, namespace: pullpace-system}
