# Lets go of what is held when the controller is gone, and decides nothing else.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: pacer-failsafe
  namespace: pullpace-system
  labels: {app.kubernetes.io/name: pacer-failsafe}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: pacer-failsafe}
  template:
    metadata:
      labels: {app.kubernetes.io/name: pacer-failsafe}
    spec:
      serviceAccountName: pacer-failsafe
      priorityClassName: system-cluster-critical
      # When Pace is removed it lets everything go before it ends.
      terminationGracePeriodSeconds: 30
      nodeSelector: {kubernetes.io/os: linux}
      # What Pace taints it must be able to run on.
      tolerations:
      - {key: pullpace.dev/held, operator: Exists, effect: NoSchedule}
      securityContext:
        runAsNonRoot: true # as the image's own user, or the one that OpenShift gives the namespace
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: failsafe
        image: ghcr.io/pullpace/pacer
        args: [failsafe]
        env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        ports:
        - {name: metrics, containerPort: 8080}
        - {name: health, containerPort: 8081}
        livenessProbe:
          httpGet: {path: /healthz, port: health}
          initialDelaySeconds: 10
          periodSeconds: 10
          # A busy node answers late; that must not end what keeps the cluster going.
          timeoutSeconds: 5
          # It connects to the API server again by itself, and is deaf meanwhile.
          failureThreshold: 6
        readinessProbe:
          httpGet: {path: /readyz, port: health}
          periodSeconds: 2
          timeoutSeconds: 5
        resources:
          requests: {cpu: 10m, memory: 32Mi}
          limits: {memory: 256Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
