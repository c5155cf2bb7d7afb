# A path that ends in "-" needs its list. Where a NodePool has none, write `startupTaints: []`
# and `budgets: [{nodes: "10%"}]`. That budget is Karpenter's default, which applies only
# without a list: an empty list would let Karpenter disrupt all nodes at once.
- op: add
  path: /spec/disruption/budgets/-
  value: {nodes: "0", reasons: [Drifted]}
- op: add
  path: /spec/template/spec/startupTaints/-
  value: {key: pullpace.dev/held, effect: NoSchedule}
