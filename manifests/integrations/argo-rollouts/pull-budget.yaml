# Holds a step of a canary, or the promotion of a blue-green rollout, until there is
# budget for the pods that it makes. See docs/integrations/argo-rollouts.md.
apiVersion: argoproj.io/v1alpha1
kind: ClusterAnalysisTemplate
metadata:
  name: pull-budget
spec:
  args:
  - {name: uid}
  # Pace reads the others from the Rollout.
  - {name: namespace, value: ""}
  - {name: rollout, value: ""}
  - {name: hash, value: ""}
  - {name: step, value: ""}
  metrics:
  - name: pull-budget
    interval: 20s
    # 24 h, the longest hold of a policy. An analysis of a step must have an end; it is a
    # pause for a person to look at, since as many answers of "hold" are allowed as asked for.
    count: 4320
    inconclusiveLimit: 4320
    # The first "allow" ends it.
    consecutiveSuccessLimit: 1
    # One "abort" aborts the rollout.
    failureLimit: 0
    # Nobody answering holds: Argo's default of 4 would abort after 40 s.
    consecutiveErrorLimit: 2147483647
    successCondition: result.decision == "allow"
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
          step: "{{args.step}}"
