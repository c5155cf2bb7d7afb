time: 2026-03-01 12:00:00.000048988 +0000 UTC
autoscalerStatus: Running
clusterWide:
  health:
    status: Healthy
    nodeCounts:
      registered:
        total: 9
        ready: 8
        notStarted: 1
      longUnregistered: 1
      unregistered: 2
    lastProbeTime: "2026-03-01T12:00:00.000048988Z"
    lastTransitionTime: "2026-03-01T12:00:00.000048988Z"
  scaleUp:
    status: InProgress
    lastProbeTime: "2026-03-01T12:00:00.000048988Z"
    lastTransitionTime: "2026-03-01T12:00:00.000048988Z"
nodeGroups:
- name: web
  health:
    status: Healthy
    nodeCounts:
      registered:
        total: 4
        ready: 3
        notStarted: 1
      longUnregistered: 1
      unregistered: 2
    cloudProviderTarget: 10
    minSize: 0
    maxSize: 10
    lastProbeTime: "2026-03-01T12:00:00.000048988Z"
    lastTransitionTime: "2026-03-01T12:00:00.000048988Z"
  scaleUp:
    status: InProgress
    lastProbeTime: "2026-03-01T12:00:00.000048988Z"
    lastTransitionTime: "2026-03-01T12:00:00.000048988Z"
  scaleDown:
    status: NoCandidates
- name: empty
  health:
    status: Healthy
    cloudProviderTarget: 0
    minSize: 0
    maxSize: 5
    lastProbeTime: "2026-03-01T12:00:00.000048988Z"
    lastTransitionTime: "2026-03-01T12:00:00.000048988Z"
  scaleUp:
    status: NoActivity
    lastProbeTime: "2026-03-01T12:00:00.000048988Z"
    lastTransitionTime: "2026-03-01T12:00:00.000048988Z"
  scaleDown:
    status: NoCandidates
- name: shrinking
  health:
    status: Healthy
    nodeCounts:
      registered:
        total: 3
        ready: 3
        notStarted: 0
      longUnregistered: 0
      unregistered: 0
    cloudProviderTarget: 2
    minSize: 0
    maxSize: 2
    lastProbeTime: "2026-03-01T12:00:00.000048988Z"
    lastTransitionTime: "2026-03-01T12:00:00.000048988Z"
  scaleUp:
    status: NoActivity
    lastProbeTime: "2026-03-01T12:00:00.000048988Z"
    lastTransitionTime: "2026-03-01T12:00:00.000048988Z"
  scaleDown:
    status: NoCandidates
