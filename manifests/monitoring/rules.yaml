# Alerts about Pace, with a page for each in docs/alerts. PaceHolding and PaceHoldingPod are
# for Alertmanager alone: see alertmanager.yaml.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: pullpace
  labels: {app.kubernetes.io/name: pullpace}
spec:
  groups:
  - name: pullpace.budget
    rules:
    - alert: PaceBudgetExhausted
      expr: |
        max by (account) (pullpace_account_available_units{class="rollout"}) <= 0
        and on (account)
        max by (account) (pullpace_account_demand_units) > 0
      for: 1h
      labels:
        severity: warning
      annotations:
        summary: 'Pods have waited an hour for the quota of {{ $labels.account }}.'
        description: >-
          For an hour, {{ $labels.account }} has had no quota available for rollouts while pods are held.
          `kubectl pace budget --spent` shows which workloads used the quota, and when more is expected.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceBudgetExhausted.md
    - alert: PaceNotPacing
      expr: |
        max(pullpace_unpaced_pods) > 0
      for: 2m
      labels:
        severity: warning
      annotations:
        summary: 'A registry is throttling {{ $value }} pods, and no PullBudget covers it.'
        description: >-
          Pods in opted-in namespaces get 429 responses from a registry that has no PullBudget. `kubectl pace status`
          names the registry, and the command that creates a PullBudget for it.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceNotPacing.md
    - alert: PaceImagesLost
      expr: |
        max by (budget) (pullpace_lost_images) > 0
      for: 2h
      labels:
        severity: warning
      annotations:
        summary: '{{ $value }} running images can no longer be pulled ({{ $labels.budget }}).'
        description: >-
          The registry no longer serves {{ $value }} images that this cluster runs. They exist only on nodes, and are
          lost when those nodes are replaced. `kubectl pace audit -A` lists them and says how to save them.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceImagesLost.md
    - alert: PaceWorkloadsAtRisk
      expr: |
        max by (budget) (pullpace_workloads_at_risk) > 0
      for: 2h
      labels:
        severity: warning
      annotations:
        summary: '{{ $value }} workloads would wait for quota if one node were lost ({{ $labels.budget }}).'
        description: >-
          The rate limit of {{ $labels.budget }} has been exhausted for 2 hours, and the images of {{ $value }}
          workloads are on few nodes. If one of those nodes is lost, their pods must wait. `kubectl pace status` names
          them.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceWorkloadsAtRisk.md
    - alert: PaceDemandAboveSupply
      expr: |
        max by (account) (pullpace_account_hopeless) == 1
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: 'Demand for pulls exceeds the rate limit of {{ $labels.account }}.'
        description: >-
          For six consecutive windows, pods needed more pulls than {{ $labels.account }} allows. Waiting cannot help,
          so Pace holds no pods for this account. Use credentials or a mirror, or pin images.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceDemandAboveSupply.md
    - alert: PaceReadingLost
      expr: |
        max by (account, grade) (pullpace_account_grade{grade=~"Lost|Stale|Mismatch|None"}) == 1
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: 'The rate limit of {{ $labels.account }} cannot be read ({{ $labels.grade }}).'
        description: >-
          Pace has had no reliable probe result for {{ $labels.account }} for 10 minutes ({{ $labels.grade }}). Held
          pods wait, or are released at the rate of the last known limit.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceReadingLost.md
    - alert: PaceProbesCharged
      expr: |
        max by (account) (pullpace_account_probes_charged) == 1
      for: 1m
      labels:
        severity: warning
      annotations:
        summary: '{{ $labels.account }} counts probes against its quota.'
        description: >-
          Every HEAD request with which Pace probed {{ $labels.account }} used quota, so Pace stopped probing it.
          Declare the rate limit in spec.limit, with source Fixed.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceProbesCharged.md
  - name: pullpace.pulls
    rules:
    - alert: PaceThrottledWhilePaced
      expr: |
        sum by (account) (increase(pullpace_throttled_pulls_total[10m])) > 0
      labels:
        severity: warning
      annotations:
        summary: 'Pulls of {{ $labels.account }} were throttled (429) although Pace paces it.'
        description: >-
          {{ $value | humanize }} pulls of {{ $labels.account }} were throttled in the last 10 minutes. Either other
          clients or unpaced pods use the account, or its rate limit differs from the one that Pace knows.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceThrottledWhilePaced.md
    - alert: PaceBreakerOpen
      expr: |
        max by (account) (pullpace_breaker_state{state=~"open|half-open"}) == 1
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: 'The circuit breaker of {{ $labels.account }} is open, so its pods are held.'
        description: >-
          Failing pulls or a manual pause have stopped the release of pods for {{ $labels.account }} for 10 minutes.
          `kubectl pace budget` shows why and until when.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceBreakerOpen.md
    - alert: PacePullsFailing
      expr: |
        sum by (account, class) (increase(pullpace_pull_failures_total{class!~"Throttled|KubeletQPS"}[10m])) >= 5
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: 'Pulls of {{ $labels.account }} are failing: {{ $labels.class }}.'
        description: >-
          {{ $value | humanize }} pulls from {{ $labels.account }} failed in the last 10 minutes with class
          {{ $labels.class }}. `kubectl pace doctor` shows the cause and the fix.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PacePullsFailing.md
  - name: pullpace.holds
    rules:
    - alert: PaceHoldNearBound
      expr: |
        min by (namespace, kind, workload, class) (pullpace_workload_hold_expiry_timestamp_seconds{class!="ci"}) - time() < 1800
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: 'The hold on pods of {{ $labels.namespace }}/{{ $labels.workload }} expires soon.'
        description: >-
          The first hold of {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.workload }} reaches maxHold in less
          than 30 minutes. Pace then releases the pod even if there is no quota for it.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceHoldNearBound.md
    - alert: PaceReleaseRefused
      expr: |
        sum(increase(pullpace_release_refused_total[10m])) > 0 or max(pullpace_hold_suspensions) > 0
      labels:
        severity: warning
      annotations:
        summary: 'The API server rejects the removal of Pace''s scheduling gate or taint.'
        description: >-
          Pace has suspended holds where its releases are rejected, usually by a policy engine, so pulls there may be
          throttled. `kubectl pace status` shows where.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceReleaseRefused.md
    - alert: PaceHoldStuck
      expr: |
        max(pullpace_failsafe_stuck_hold) > 0
      labels:
        severity: critical
      annotations:
        summary: 'Pace can neither release nor replace a held object.'
        description: >-
          The API server rejects Pace's release. `kubectl pace status` names the object, and prints the command
          that ends its hold.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceHoldStuck.md
    - alert: PaceReplacementFailing
      expr: |
        max by (namespace, kind, workload) (pullpace_workload_replacement_failing) > 0
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: 'The rollout of {{ $labels.namespace }}/{{ $labels.workload }} is stopped, because its new pods cannot pull.'
        description: >-
          Pace keeps the old pods of {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.workload }} running, because the
          new images cannot be pulled. An old pod that a person deletes, or that loses its node, does not come back.
          Correct the image, or roll back.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceReplacementFailing.md
    # The hold ends after 10 minutes by default, so this alert does not wait long.
    - alert: PaceDrainFailing
      expr: |
        min by (node, namespace, kind, workload) (pullpace_drain_hold_expiry_timestamp_seconds)
      for: 1m
      labels:
        severity: warning
      annotations:
        summary: 'The drain of {{ $labels.node }} waits, because {{ $labels.namespace }}/{{ $labels.workload }} would not come back.'
        description: >-
          Pace holds the eviction of {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.workload }}, because its
          replacement cannot start. The pod is evicted anyway at {{ $value | humanizeTimestamp }}, and then goes down. Stop
          the drain, correct the pull, or roll back a failing release.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceDrainFailing.md
    - alert: PacePodsSlippedBy
      expr: |
        max by (policy) (pullpace_slipped_pods) > 0
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: '{{ $value }} pods that PacePolicy {{ $labels.policy }} covers bypassed the admission webhook.'
        description: >-
          These pods started without being paced, and use quota. Either the API server could not reach the webhook, or
          the controller was not reconciling at the time.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PacePodsSlippedBy.md
    - alert: PaceHolding
      expr: |
        max by (namespace, kind, workload) (pullpace_workload_held_pods) > 0
        and on (namespace, kind, workload)
        min by (namespace, kind, workload) (pullpace_workload_hold_expiry_timestamp_seconds) > time()
        or
        max by (namespace, kind, workload) (pullpace_workload_rollout_held) > 0
      labels:
        severity: 'none'
        daemonset: '{{ if eq $labels.kind "DaemonSet" }}{{ $labels.workload }}{{ end }}'
        statefulset: '{{ if eq $labels.kind "StatefulSet" }}{{ $labels.workload }}{{ end }}'
        deployment: '{{ if eq $labels.kind "Deployment" }}{{ $labels.workload }}{{ end }}'
        job_name: '{{ if eq $labels.kind "Job" }}{{ $labels.workload }}{{ end }}'
      annotations:
        summary: 'Pace holds pods of {{ $labels.namespace }}/{{ $labels.workload }}.'
        description: >-
          Do not route this alert to people. While no hold of {{ $labels.kind }}
          {{ $labels.namespace }}/{{ $labels.workload }} has expired, it inhibits the alerts that the holds cause for
          that workload.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceHolding.md
    # kube-state-metrics cannot tell a held pod from one that fits nowhere, so pods are matched by their workload: the
    # Deployment of their ReplicaSet, their Job, or the pod itself.
    - alert: PaceHoldingPod
      expr: |
        max by (namespace, pod) (kube_pod_status_scheduled{condition="false"}) == 1
        and on (namespace, pod)
        (
          (
            label_replace(label_replace(kube_pod_owner{owner_kind="ReplicaSet"},
              "workload", "$1", "owner_name", "(.+)-[^-]+"), "kind", "Deployment", "", "")
            or
            label_replace(label_replace(kube_pod_owner{owner_kind="Job"},
              "workload", "$1", "owner_name", "(.+)"), "kind", "Job", "", "")
            or
            label_replace(label_replace(kube_pod_owner{owner_is_controller!="true"},
              "workload", "$1", "pod", "(.+)"), "kind", "Pod", "", "")
          )
          and on (namespace, kind, workload)
          min by (namespace, kind, workload) (pullpace_workload_hold_expiry_timestamp_seconds) > time()
        )
        or
        max by (namespace, pod) (kube_pod_owner{owner_kind="PrePull"} or kube_pod_owner{owner_kind="Pod", pod=~"pre-pull-.+"}) == 1
      labels:
        severity: 'none'
      annotations:
        summary: 'Pod {{ $labels.namespace }}/{{ $labels.pod }} is held behind a scheduling gate, or only pre-pulls an image.'
        description: >-
          Do not route this alert to people. It inhibits alerts about two kinds of pods: unscheduled pods of a
          workload that Pace holds, until one of its holds expires, and pre-pull pods, which never become ready.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceHoldingPod.md
  - name: pullpace.controller
    rules:
    - alert: PaceGateInactive
      expr: |
        max(pullpace_gate_active) == 0
      for: 3m
      labels:
        severity: critical
      annotations:
        summary: 'Pods do not get Pace''s scheduling gate, so they start without being paced.'
        description: >-
          For 3 minutes, the admission webhook has not gated a dry-run pod. The webhook fails open, so nothing is held
          and no error is visible. `kubectl pace status` shows the cause.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceGateInactive.md
    - alert: PaceTurnsStalled
      expr: |
        time() - max(pullpace_last_turn_timestamp_seconds) > 60
      for: 1m
      labels:
        severity: critical
      annotations:
        summary: 'Pace''s controller has not reconciled for {{ $value | humanizeDuration }}.'
        description: >-
          New pods are no longer held. After 2 minutes without a reconcile, the failsafe releases all held pods.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceTurnsStalled.md
    - alert: PaceControllerDown
      expr: |
        absent(pullpace_last_turn_timestamp_seconds)
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: 'No replica of Pace''s controller is scraped.'
        description: >-
          Prometheus has not scraped the controller for 5 minutes. If it is down, new pods are not held, and the
          failsafe releases the held ones.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceControllerDown.md
    - alert: PaceFailsafeActing
      expr: |
        max(pullpace_failsafe_acting) == 1
        or
        sum(increase(pullpace_failsafe_releases_total[10m])) > 0
      labels:
        severity: critical
      annotations:
        summary: 'The failsafe is releasing pods because the controller did not.'
        description: >-
          The controller has not reconciled for 2 minutes, or could not end an expired hold. The failsafe ignores rate
          limits, so some pulls may be throttled.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceFailsafeActing.md
    - alert: PaceFailsafeGone
      expr: |
        time() - max(pullpace_failsafe_last_look_timestamp_seconds) > 120
        or
        absent(pullpace_failsafe_last_look_timestamp_seconds)
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: 'The failsafe is down, so held pods would stay held if the controller failed.'
        description: >-
          The failsafe has not checked the cluster for 5 minutes, or is not scraped. Holds still expire as long as the
          controller runs.
        runbook_url: https://github.com/pullpace/pace/blob/main/docs/alerts/PaceFailsafeGone.md
