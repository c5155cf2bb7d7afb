apiVersion: apps/v1
kind: Deployment
metadata:
  name: pacer
  namespace: pullpace-system
  labels: {app.kubernetes.io/name: pacer}
spec:
  replicas: 2
  selector:
    matchLabels: {app.kubernetes.io/name: pacer}
  template:
    metadata:
      labels: {app.kubernetes.io/name: pacer}
    spec:
      serviceAccountName: pacer
      priorityClassName: system-cluster-critical
      terminationGracePeriodSeconds: 15
      nodeSelector: {kubernetes.io/os: linux}
      # A name is looked up as it is before the search domains of the cluster: whoever
      # may make a namespace "io" with a Service "docker" must not answer for a registry.
      dnsConfig:
        options:
        - {name: ndots, value: "1"}
      # Where the other replica is not; on one node both run rather than one.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: pacer}
      # What Pace taints it must be able to run on.
      tolerations:
      - {key: pullpace.dev/held, operator: Exists, effect: NoSchedule}
      securityContext:
        runAsNonRoot: true # as the image's own user, or the one that OpenShift gives the namespace
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: pacer
        image: ghcr.io/pullpace/pacer
        args: [controller]
        env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        # In a large cluster, most of the heap is cached objects that stay. Another 40% is
        # enough for garbage.
        - {name: GOGC, value: "40"}
        # How probes leave the cluster, where not directly. `install` makes the
        # ConfigMap for --https-proxy, --no-proxy and --ca-bundle.
        - name: HTTPS_PROXY
          valueFrom: {configMapKeyRef: {name: pacer-egress, key: httpsProxy, optional: true}}
        - name: NO_PROXY
          valueFrom: {configMapKeyRef: {name: pacer-egress, key: noProxy, optional: true}}
        - name: PROBE_AUTHORITIES
          valueFrom: {configMapKeyRef: {name: pacer-egress, key: authorities, optional: true}}
        ports:
        - {name: webhook, containerPort: 10250}
        - {name: metrics, containerPort: 8080}
        - {name: health, containerPort: 8081}
        - {name: gate, containerPort: 8083}
        # API servers call the webhook of a terminating replica until they learn of its end. In a
        # drain, the pods that replace the others of its node are created at just that moment.
        lifecycle:
          preStop:
            sleep: {seconds: 5}
        livenessProbe:
          httpGet: {path: /healthz, port: health}
          initialDelaySeconds: 10
          periodSeconds: 10
          # A busy node answers late; that must not end what keeps the cluster going.
          timeoutSeconds: 5
        readinessProbe:
          httpGet: {path: /readyz, port: health}
          periodSeconds: 2
          # With the default of 1 s, a busy node takes a replica out of the Service that still answers admission in time.
          timeoutSeconds: 5
        resources:
          # A replica needs 50 MB, and up to 6 kB for each pod of the cluster. The request
          # covers 14,000 pods. docs/operations.md has the values for larger clusters.
          requests: {cpu: 50m, memory: 128Mi}
          limits: {memory: 1Gi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: pacer
  namespace: pullpace-system
spec:
  minAvailable: 1
  # A replica that is broken must not keep a node from being drained.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/name: pacer}
