// Package manifests has the objects that install Pace in a cluster, as a kustomize base. `kubectl apply -k manifests`
// and `kubectl pace install` apply the same files. The folder is also a Helm chart, whose templates read these files.
//
// It renders nothing; the plugin does.
package manifests

import "embed"

// Base is the folder of the kustomize base in Files.
const Base = "."

// Image is the name of the controller's image in the base, without tag.
const Image = "ghcr.io/pullpace/pacer"

// NodeWaves is the file in Files with the permission to hold new nodes. It is not part of the base.
const NodeWaves = "rbac/nodes.yaml"

// DisruptionFile is the file in Files with the role Disruption.
const DisruptionFile = "rbac/disruption.yaml"

// Disruption is the name of the role and its binding that let the controller limit Karpenter's disruptions without holding nodes.
// They are not part of the base.
const Disruption = "pacer-disruption"

// KubeSystemFile is the kustomize component in Files whose JSON patches let DaemonSets in kube-system pull first.
const KubeSystemFile = "components/pull-first-kube-system/kustomization.yaml"

// WithoutPacingFile is the kustomize component in Files whose JSON patches remove what pulling first does not use.
const WithoutPacingFile = "components/without-pacing/kustomization.yaml"

// Rollouts is the name of the role and its binding that let the controller read Argo Rollouts.
const Rollouts = "pacer-rollouts"

// PrePullCRD is the name of the CustomResourceDefinition of PrePulls.
const PrePullCRD = "prepulls.pullpace.dev"

// Evictions is the name of the role and its binding that let the controller evict pods.
const Evictions = "pacer-evictions"

// Registries is the name of the role and its binding that let the controller make PullBudgets for registries that it finds.
const Registries = "pacer-registries"

// PrePulls is the name of the role, its binding and the policy that let the controller bring images ahead.
const PrePulls = "pacer-prepulls"

// Selectors is the name of the role and its binding that let the controller list Services and PodDisruptionBudgets. They are left
// out whenever PrePulls is.
const Selectors = "pacer-selectors"

// Replacements is the name of the role, its binding and the policy that let the failsafe delete a held pod whose release
// is rejected. The role is left out whenever Evictions or PrePulls is.
const Replacements = "pacer-replacements"

// Viewers is the name of the role and its binding that let users read PullBudgets.
const Viewers = "pace-view"

// FailingHolds is the name of the admission policy and its binding that keep a pod whose replacement is known to fail.
const FailingHolds = "pacer-failing-holds"

// Recreate is the name of the admission policy and its binding that keep new pods from starting beside the kept pods of a Recreate Deployment.
const Recreate = "pacer-recreate"

// Updates is the name of the admission policy and its binding that limit which fields the controller and the failsafe change.
const Updates = "pacer-updates"

//go:embed kustomization.yaml crd admission rbac controller failsafe samples Chart.yaml values.yaml values.schema.json templates
//go:embed templates/*.tpl charts monitoring/podmonitors.yaml monitoring/rules.yaml monitoring/scraper.yaml monitoring/dashboard.json
//go:embed integrations/argo-rollouts/*.yaml components/pull-first-kube-system components/without-pacing
var files embed.FS

// Files returns the base, the samples, and the files of the Helm chart.
func Files() embed.FS { return files }
