# Asks once what pull-budget would say, and goes on whatever that is: for trying it out.
# The answer is in the measurement of the AnalysisRun.
apiVersion: argoproj.io/v1alpha1
kind: ClusterAnalysisTemplate
metadata:
  name: pull-budget-dry-run
spec:
  args:
  - {name: uid}
  # Pace reads the others from the Rollout.
  - {name: namespace, value: ""}
  - {name: rollout, value: ""}
  - {name: hash, value: ""}
  - {name: step, value: ""}
  dryRun:
  - metricName: pull-budget
  metrics:
  - name: pull-budget
    count: 1
    inconclusiveLimit: 1
    failureLimit: 0
    # A service that does not answer is asked twice.
    consecutiveErrorLimit: 1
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
