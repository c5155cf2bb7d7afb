# Courses of metrics and what is told of them; see alerts_test.go. Those that are not
# recorded are made up, for states that no run of minutes reaches.
stories:
- name: units are short for an hour
  interval: 1m
  only: [PaceBudgetExhausted]
  series:
  - {series: 'pullpace_account_available_units{account="docker.io/anonymous",class="rollout",pod="pacer-1"}', values: '0x120'}
  - {series: 'pullpace_account_available_units{account="docker.io/anonymous",class="serving",pod="pacer-1"}', values: '5x120'}
  - {series: 'pullpace_account_demand_units{account="docker.io/anonymous",pod="pacer-1"}', values: '40x120'}
  - {series: 'pullpace_account_available_units{account="ghcr.io/anonymous",class="rollout",pod="pacer-1"}', values: '0x120'} # nobody waits
  - {series: 'pullpace_account_demand_units{account="ghcr.io/anonymous",pod="pacer-1"}', values: '0x120'}
  - {series: 'pullpace_account_available_units{account="quay.io/acme",class="rollout",pod="pacer-1"}', values: '0x30 3 0x89'} # some came
  - {series: 'pullpace_account_demand_units{account="quay.io/acme",pod="pacer-1"}', values: '9x120'}
  at:
    59m: {}
    61m: {PaceBudgetExhausted: [{account: docker.io/anonymous}]}
- name: a registry that nothing paces refuses pods, for a moment and for good
  interval: 1m
  only: [PaceNotPacing]
  series:
  - {series: 'pullpace_unpaced_pods{pod="pacer-1"}', values: '0x4 12 0x4 12x9'}
  at:
    6m: {}
    15m: {PaceNotPacing: [{}]}
- name: an image is deleted from its registry, and another for an hour
  interval: 1m
  only: [PaceImagesLost]
  series:
  - {series: 'pullpace_lost_images{budget="hub",pod="pacer-1"}', values: '0x9 2x140'}
  - {series: 'pullpace_lost_images{budget="quay",pod="pacer-1"}', values: '0x9 1x59 0x80'}
  at:
    120m: {}
    135m: {PaceImagesLost: [{budget: hub}]}
- name: workloads are at risk for hours, others until some units come back
  interval: 1m
  only: [PaceWorkloadsAtRisk]
  series:
  - {series: 'pullpace_workloads_at_risk{budget="hub",pod="pacer-1"}', values: '0x9 3x140'}
  - {series: 'pullpace_workloads_at_risk{budget="quay",pod="pacer-1"}', values: '0x9 5x59 0 5x80'}
  at:
    120m: {}
    135m: {PaceWorkloadsAtRisk: [{budget: hub}]}
- name: more is asked than given
  interval: 1m
  only: [PaceDemandAboveSupply]
  series:
  - {series: 'pullpace_account_hopeless{account="docker.io/anonymous",pod="pacer-1"}', values: '0x10 1x20 0x10'}
  - {series: 'pullpace_account_hopeless{account="quay.io/acme",pod="pacer-1"}', values: '0x40'}
  at:
    10m: {}
    20m: {PaceDemandAboveSupply: [{account: docker.io/anonymous}]}
    35m: {}
- name: the registry goes silent, and another says nothing from the start
  interval: 1m
  only: [PaceReadingLost]
  series:
  - {series: 'pullpace_account_grade{account="docker.io/anonymous",grade="OK",pod="pacer-1"}', values: '1x9 stale _x30'}
  - {series: 'pullpace_account_grade{account="docker.io/anonymous",grade="Stale",pod="pacer-1"}', values: '_x10 1x30'}
  - {series: 'pullpace_account_grade{account="ghcr.io/anonymous",grade="Never",pod="pacer-1"}', values: '1x40'} # sends no limit, as always
  at:
    9m: {}
    15m: {}
    21m: {PaceReadingLost: [{account: docker.io/anonymous, grade: Stale}]}
- name: readings are charged
  interval: 1m
  only: [PaceProbesCharged]
  series:
  - {series: 'pullpace_account_probes_charged{account="registry.corp/anonymous",pod="pacer-1"}', values: '0x9 1x20'}
  at:
    9m: {}
    12m: {PaceProbesCharged: [{account: registry.corp/anonymous}]}
- name: 429 although paced, seen by two leaders one after the other
  interval: 1m
  only: [PaceThrottledWhilePaced]
  series:
  - {series: 'pullpace_throttled_pulls_total{account="docker.io/anonymous",pod="pacer-1"}', values: '0x19 stale _x40'}
  - {series: 'pullpace_throttled_pulls_total{account="docker.io/anonymous",pod="pacer-2"}', values: '_x20 0x9 3x30'}
  - {series: 'pullpace_throttled_pulls_total{account="quay.io/acme",pod="pacer-1"}', values: '7x60'} # long ago
  at:
    25m: {}
    32m: {PaceThrottledWhilePaced: [{account: docker.io/anonymous}]}
    45m: {}
- name: a breaker that opens for long, one that tries, one that closes again soon
  interval: 1m
  only: [PaceBreakerOpen]
  series:
  - {series: 'pullpace_breaker_state{account="docker.io/anonymous",state="open",pod="pacer-1"}', values: '_x5 1x20'}
  - {series: 'pullpace_breaker_state{account="quay.io/acme",state="open",pod="pacer-1"}', values: '_x5 1x4 stale _x20'}
  - {series: 'pullpace_breaker_state{account="quay.io/acme",state="half-open",pod="pacer-1"}', values: '_x10 1x14'}
  - {series: 'pullpace_breaker_state{account="ghcr.io/anonymous",state="open",pod="pacer-1"}', values: '_x5 1x3 stale _x20'}
  - {series: 'pullpace_breaker_state{account="ghcr.io/anonymous",state="closed",pod="pacer-1"}', values: '1x4 stale _x4 1x15'}
  at:
    14m: {}
    16m: {PaceBreakerOpen: [{account: docker.io/anonymous}, {account: quay.io/acme}]}
- name: a secret is revoked; one typo is not worth a page
  interval: 1m
  only: [PacePullsFailing]
  series:
  - {series: 'pullpace_pull_failures_total{account="docker.io/acme",class="Auth",pod="pacer-1"}', values: '0x9 1+1x20'}
  - {series: 'pullpace_pull_failures_total{account="docker.io/acme",class="NotFound",pod="pacer-1"}', values: '0x9 2x20'}
  - {series: 'pullpace_pull_failures_total{account="docker.io/acme",class="Throttled",pod="pacer-1"}', values: '0x9 9x20'} # another alert's
  at:
    10m: {}
    24m: {PacePullsFailing: [{account: docker.io/acme, class: Auth}]}
- name: a hold comes near its bound; holds of ci always are
  interval: 1m
  only: [PaceHoldNearBound]
  series:
  - {series: 'pullpace_workload_hold_expiry_timestamp_seconds{namespace="shop",kind="Deployment",workload="web",class="rollout",pod="pacer-1"}', values: '7200x120'}
  - {series: 'pullpace_workload_hold_expiry_timestamp_seconds{namespace="ci",kind="Job",workload="build",class="ci",pod="pacer-1"}', values: '120+60x120'}
  at:
    85m: {}
    100m: {PaceHoldNearBound: [{namespace: shop, kind: Deployment, workload: web, class: rollout}]}
- name: a policy engine refuses releases
  interval: 1m
  only: [PaceReleaseRefused]
  series:
  - {series: 'pullpace_release_refused_total{pod="pacer-1"}', values: '0x9 2x30'}
  at:
    9m: {}
    12m: {PaceReleaseRefused: [{}]}
    30m: {}
- name: holds stay suspended after the rejected pods were replaced
  interval: 1m
  only: [PaceReleaseRefused]
  series:
  - {series: 'pullpace_release_refused_total{pod="pacer-1"}', values: '0x9 2x80'}
  - {series: 'pullpace_hold_suspensions{pod="pacer-1"}', values: '0x9 1x59 0x20'}
  at:
    60m: {PaceReleaseRefused: [{}]}
    75m: {}
- name: a bare pod and a node are stuck until a person releases them
  interval: 1m
  only: [PaceHoldStuck]
  series:
  - {series: 'pullpace_failsafe_stuck_hold{pod="pacer-failsafe-1"}', values: '0x4 2x10 0x10'}
  at:
    3m: {}
    7m: {PaceHoldStuck: [{}]}
    20m: {}
- name: a rollout to a missing tag keeps its old pods until it is rolled back
  interval: 1m
  only: [PaceReplacementFailing]
  series:
  - {series: 'pullpace_workload_replacement_failing{namespace="shop",kind="StatefulSet",workload="db",pod="pacer-1"}', values: '_x5 1x20 stale'}
  at:
    8m: {}
    12m: {PaceReplacementFailing: [{namespace: shop, kind: StatefulSet, workload: db}]}
    30m: {}
- name: a drain stops at its first node, because the new nodes cannot pull
  interval: 1m
  only: [PaceDrainFailing]
  series:
  - {series: 'pullpace_drain_hold_expiry_timestamp_seconds{node="old-1",namespace="shop",kind="Deployment",workload="web",pod="pacer-1"}', values: '_x5 900x9 stale'}
  at:
    4m: {}
    7m: {PaceDrainFailing: [{node: old-1, namespace: shop, kind: Deployment, workload: web}]}
    20m: {}
- name: pods slipped by while the webhook was not reached
  interval: 1m
  only: [PacePodsSlippedBy]
  series:
  - {series: 'pullpace_slipped_pods{policy="default",pod="pacer-1"}', values: '0x9 4x30'}
  - {series: 'pullpace_slipped_pods{policy="watching",pod="pacer-1"}', values: '0x40'}
  at:
    10m: {}
    20m: {PacePodsSlippedBy: [{policy: default}]}
- name: holds inhibit until the first of them has passed its bound
  interval: 1m
  only: [PaceHolding, PaceHoldingPod]
  series:
  - {series: 'pullpace_workload_held_pods{namespace="shop",kind="Deployment",workload="web",class="rollout",pod="pacer-1"}', values: '3x60'}
  - {series: 'pullpace_workload_hold_expiry_timestamp_seconds{namespace="shop",kind="Deployment",workload="web",class="rollout",pod="pacer-1"}', values: '1800x60'}
  - {series: 'pullpace_workload_held_pods{namespace="ci",kind="Job",workload="build",class="batch",pod="pacer-1"}', values: '1x30 stale _x30'}
  - {series: 'pullpace_workload_hold_expiry_timestamp_seconds{namespace="ci",kind="Job",workload="build",class="batch",pod="pacer-1"}', values: '86400x30 stale _x30'}
  - {series: 'pullpace_workload_held_pods{namespace="shop",kind="Pod",workload="debug",class="ci",pod="pacer-1"}', values: '1x30 stale _x30'}
  - {series: 'pullpace_workload_hold_expiry_timestamp_seconds{namespace="shop",kind="Pod",workload="debug",class="ci",pod="pacer-1"}', values: '86400x30 stale _x30'}
  # kube-state-metrics calls every pod with PodScheduled=False unschedulable, whether it is gated or no node has room
  # (createPodStatusUnschedulableFamilyGenerator in its internal/store/pod.go).
  # held
  - {series: 'kube_pod_status_scheduled{namespace="shop",pod="web-1",condition="false"}', values: '1x60'}
  - {series: 'kube_pod_status_unschedulable{namespace="shop",pod="web-1"}', values: '1x60'}
  - {series: 'kube_pod_owner{namespace="shop",pod="web-1",owner_kind="ReplicaSet",owner_name="web-5d8f7c9b6",owner_is_controller="true"}', values: '1x60'}
  # held
  - {series: 'kube_pod_status_scheduled{namespace="ci",pod="build-1",condition="false"}', values: '1x60'}
  - {series: 'kube_pod_status_unschedulable{namespace="ci",pod="build-1"}', values: '1x60'}
  - {series: 'kube_pod_owner{namespace="ci",pod="build-1",owner_kind="Job",owner_name="build",owner_is_controller="true"}', values: '1x60'}
  # held, without an owner
  - {series: 'kube_pod_status_scheduled{namespace="shop",pod="debug",condition="false"}', values: '1x60'}
  - {series: 'kube_pod_status_unschedulable{namespace="shop",pod="debug"}', values: '1x60'}
  - {series: 'kube_pod_owner{namespace="shop",pod="debug"}', values: '1x60'}
  # on a node
  - {series: 'kube_pod_status_scheduled{namespace="shop",pod="web-0",condition="false"}', values: '0x60'}
  - {series: 'kube_pod_owner{namespace="shop",pod="web-0",owner_kind="ReplicaSet",owner_name="web-7b9c4d5f8",owner_is_controller="true"}', values: '1x60'}
  # of another Deployment, and no node has room
  - {series: 'kube_pod_status_scheduled{namespace="shop",pod="big-1",condition="false"}', values: '1x60'}
  - {series: 'kube_pod_status_unschedulable{namespace="shop",pod="big-1"}', values: '1x60'}
  - {series: 'kube_pod_owner{namespace="shop",pod="big-1",owner_kind="ReplicaSet",owner_name="web-big-6c7d8f9b5",owner_is_controller="true"}', values: '1x60'}
  # of a Job with the name of the Deployment
  - {series: 'kube_pod_status_scheduled{namespace="shop",pod="web-job-1",condition="false"}', values: '1x60'}
  - {series: 'kube_pod_status_unschedulable{namespace="shop",pod="web-job-1"}', values: '1x60'}
  - {series: 'kube_pod_owner{namespace="shop",pod="web-job-1",owner_kind="Job",owner_name="web",owner_is_controller="true"}', values: '1x60'}
  # has the gate of another controller
  - {series: 'kube_pod_status_scheduled{namespace="other",pod="gated-1",condition="false"}', values: '1x60'}
  - {series: 'kube_pod_status_unschedulable{namespace="other",pod="gated-1"}', values: '1x60'}
  - {series: 'kube_pod_owner{namespace="other",pod="gated-1",owner_kind="ReplicaSet",owner_name="web-5d8f7c9b6",owner_is_controller="true"}', values: '1x60'}
  - {series: 'kube_pod_owner{namespace="calm",pod="pre-pull-1",owner_kind="PrePull",owner_is_controller="true",uid="4"}', values: '1x30 stale _x30'} # brings an image
  at:
    29m:
      PaceHolding: [{namespace: shop, kind: Deployment, workload: web, deployment: web}, {namespace: ci, kind: Job, workload: build, job_name: build},
        {namespace: shop, kind: Pod, workload: debug}]
      PaceHoldingPod: [{namespace: shop, pod: web-1}, {namespace: ci, pod: build-1}, {namespace: shop, pod: debug}, {namespace: calm, pod: pre-pull-1}]
    40m: {}
- name: a held rollout inhibits the alerts about itself and its pre-pull pod
  interval: 1m
  only: [PaceHolding, PaceHoldingPod]
  series:
  - {series: 'pullpace_workload_rollout_held{namespace="shop",kind="StatefulSet",workload="db",pod="pacer-1"}', values: '1x20 stale _x20'}
  - {series: 'kube_pod_owner{namespace="shop",pod="pre-pull-db-0-1",owner_kind="Pod",owner_is_controller="true"}', values: '1x20 stale _x20'}
  - {series: 'kube_pod_owner{namespace="shop",pod="executor-1",owner_kind="Pod",owner_is_controller="true"}', values: '1x40'}
  at:
    19m:
      PaceHolding: [{namespace: shop, kind: StatefulSet, workload: db, statefulset: db}]
      PaceHoldingPod: [{namespace: shop, pod: pre-pull-db-0-1}]
    30m: {}
- name: nobody calls the webhook
  interval: 1m
  only: [PaceGateInactive]
  series:
  - {series: 'pullpace_gate_active{pod="pacer-1"}', values: '1x9 0x1 1x5 0x20'}
  at:
    11m: {}
    20m: {}
    22m: {PaceGateInactive: [{}]}
- name: turns stall, in a controller that lives
  interval: 15s
  only: [PaceTurnsStalled, PaceControllerDown]
  series:
  - {series: 'pullpace_last_turn_timestamp_seconds{pod="pacer-1"}', values: '0+15x20 300x40'}
  - {series: 'pullpace_last_turn_timestamp_seconds{pod="pacer-2"}', values: '0x60'} # follows
  at:
    5m: {}
    8m: {PaceTurnsStalled: [{}]}
- name: the controller goes
  interval: 15s
  only: [PaceTurnsStalled, PaceControllerDown]
  series:
  - {series: 'pullpace_last_turn_timestamp_seconds{pod="pacer-1"}', values: '0+15x20 stale _x60'}
  at:
    5m: {}
    8m: {}
    11m: {PaceControllerDown: [{}]}
- name: the failsafe ends a hold that the controller may not
  interval: 15s
  only: [PaceFailsafeActing, PaceFailsafeGone]
  series:
  - {series: 'pullpace_failsafe_acting{pod="pacer-failsafe-1"}', values: '0x120'}
  - {series: 'pullpace_failsafe_releases_total{reason="HoldExpired",pod="pacer-failsafe-1"}', values: '0x40 1x80'}
  - {series: 'pullpace_failsafe_releases_total{reason="Failsafe",pod="pacer-failsafe-1"}', values: '0x120'}
  - {series: 'pullpace_failsafe_last_look_timestamp_seconds{pod="pacer-failsafe-1"}', values: '0+15x120'}
  at:
    10m: {}
    12m: {PaceFailsafeActing: [{}]}
    25m: {}
- name: the failsafe hangs, and is gone from the start
  interval: 15s
  only: [PaceFailsafeGone]
  series:
  - {series: 'pullpace_failsafe_last_look_timestamp_seconds{pod="pacer-failsafe-1"}', values: '0+15x20 300x60'}
  at:
    5m: {}
    13m: {PaceFailsafeGone: [{}]}
- name: nothing of Pace is scraped
  interval: 15s
  series: []
  at:
    4m: {}
    6m: {PaceControllerDown: [{}], PaceFailsafeGone: [{}]}
# Held for budget at 15 s, in peace at 60 s, answered by 429 from 80 s on, a tag that is
# missing from 120 s on, no controller after 172 s, the failsafe from 292 s on. Only what
# takes no longer than the run may fire.
- name: the recorded run
  recorded: true
  at:
    15s:
      PaceHolding:
      - {namespace: shop, kind: Deployment, workload: app-2, deployment: app-2}
      - {namespace: shop, kind: Deployment, workload: app-4, deployment: app-4}
    1m: {}
    2m15s:
      PaceHolding: [{namespace: shop, kind: Deployment, workload: typo, deployment: typo}]
      PaceThrottledWhilePaced: [{account: shop.hub.test/anonymous}]
    4m: {PaceThrottledWhilePaced: [{account: shop.hub.test/anonymous}]}
    5m: {PaceThrottledWhilePaced: [{account: shop.hub.test/anonymous}], PaceFailsafeActing: [{}]}
    8m:
      PaceThrottledWhilePaced: [{account: shop.hub.test/anonymous}]
      PacePullsFailing: [{account: shop.hub.test/anonymous, class: NotFound}]
      PaceFailsafeActing: [{}]
      PaceControllerDown: [{}]
