# Beside all steps of a canary: freezes it while its pulls are throttled, and aborts it
# if an image is proven bad, or all new pods have failed to pull for pauseOn.window. It has no end, and so is for spec.strategy.canary.analysis
# only. See docs/integrations/argo-rollouts.md.
apiVersion: argoproj.io/v1alpha1
kind: ClusterAnalysisTemplate
metadata:
  name: pull-health
spec:
  args:
  - {name: uid}
  # Pace reads the others from the Rollout.
  - {name: namespace, value: ""}
  - {name: rollout, value: ""}
  - {name: hash, value: ""}
  metrics:
  - name: pull-health
    interval: 10s
    # One "hold" freezes: no pod comes, and none goes. One "abort" aborts.
    inconclusiveLimit: 0
    failureLimit: 0
    consecutiveErrorLimit: 2147483647
    # What is not known yet, or not by this replica, is no reason to freeze.
    successCondition: result.decision == "allow" || result.reason in ["NotLeader", "Unverified", "WaitingForReading"]
    failureCondition: result.decision == "abort"
    provider:
      web:
        method: POST
        url: http://pacer.pullpace-system.svc/v1/gate
        timeoutSeconds: 5
        jsonPath: "{$}"
        jsonBody:
          namespace: "{{args.namespace}}"
          rollout: "{{args.rollout}}"
          uid: "{{args.uid}}"
          hash: "{{args.hash}}"
          step: health
