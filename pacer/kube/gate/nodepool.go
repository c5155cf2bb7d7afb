package gate

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Pace adds one disruption budget to a NodePool to limit how many nodes Karpenter replaces at once. Karpenter goes by
// the smallest budget. The annotation has the time and the number, so that Pace finds its own budget again:
// "2026-03-01T12:00:00Z 2", or the time alone if the number is 0. If the owner wrote an empty list, which allows any
// number, it ends with noBound, so that this list comes back: without a list Karpenter replaces 10% at once.
const noBound = " unbounded"

// DisruptionPaused reports whether we limit how many nodes of a NodePool Karpenter replaces at once.
func DisruptionPaused(pool *unstructured.Unstructured) bool {
	return pool.GetAnnotations()[v1alpha1.AnnotationDisruption] != ""
}

// DisruptionBound returns how many nodes of a NodePool our budget lets Karpenter replace at once.
func DisruptionBound(pool *unstructured.Unstructured) int {
	mark := strings.TrimSuffix(pool.GetAnnotations()[v1alpha1.AnnotationDisruption], noBound)
	_, text, _ := strings.Cut(mark, " ")
	nodes, _ := strconv.Atoi(text) // 0 with an error
	return nodes
}

// PauseDisruption keeps Karpenter from replacing nodes of a NodePool. It returns false as BoundDisruption does.
func PauseDisruption(pool *unstructured.Unstructured, now time.Time) bool {
	return BoundDisruption(pool, now, 0)
}

// BoundDisruption lets Karpenter replace so many nodes of a NodePool at once. It returns false and changes nothing if
// that is the number already, if somebody removed our budget, or if the budgets cannot be read.
func BoundDisruption(pool *unstructured.Unstructured, now time.Time, nodes int) bool {
	budgets, found, err := unstructured.NestedSlice(pool.Object, "spec", "disruption", "budgets")
	ours := ourBudget(pool, budgets)
	wasUnbounded := Unbounded(pool) || found && len(budgets) == 0
	switch {
	case err != nil, DisruptionPaused(pool) && (ours < 0 || DisruptionBound(pool) == nodes):
		return false
	case ours < 0:
		budgets = append(budgets, budgetFor(nodes))
	default:
		budgets[ours] = budgetFor(nodes)
	}
	if unstructured.SetNestedSlice(pool.Object, budgets, "spec", "disruption", "budgets") != nil {
		return false
	}
	mark := stamp(now)
	if nodes > 0 {
		mark += " " + strconv.Itoa(nodes)
	}
	if wasUnbounded {
		mark += noBound
	}
	pool.SetAnnotations(put(pool.GetAnnotations(), v1alpha1.AnnotationDisruption, mark))
	return true
}

// Unbounded reports whether the owner of a NodePool wrote an empty list of budgets.
func Unbounded(pool *unstructured.Unstructured) bool {
	return strings.HasSuffix(pool.GetAnnotations()[v1alpha1.AnnotationDisruption], noBound)
}

// OwnDisruption returns how many nodes Karpenter may always replace at once by the owner's budgets. nodes is how many
// the NodePool has.
func OwnDisruption(pool *unstructured.Unstructured, nodes int) int {
	budgets, found, err := unstructured.NestedSlice(pool.Object, "spec", "disruption", "budgets")
	if err != nil || !found {
		budgets = []any{map[string]any{"nodes": "10%"}} // Karpenter's default
	}
	ours, smallest := ourBudget(pool, budgets), nodes
	for i, b := range budgets {
		budget, _ := b.(map[string]any)
		if i == ours || len(budget) != 1 {
			continue // a budget with a schedule or reasons does not always count
		}
		bound := intstr.Parse(fmt.Sprint(budget["nodes"]))
		if n, err := intstr.GetScaledValueFromIntOrPercent(&bound, nodes, true); err == nil {
			smallest = min(smallest, n)
		}
	}
	return smallest
}

// PausedBudget returns the index of our disruption budget in a NodePool, and how many budgets there are. The index is
// -1 if we have none there.
func PausedBudget(pool *unstructured.Unstructured) (index, count int) {
	budgets, _, err := unstructured.NestedSlice(pool.Object, "spec", "disruption", "budgets")
	if err != nil || !DisruptionPaused(pool) {
		return -1, 0
	}
	return ourBudget(pool, budgets), len(budgets)
}

// ourBudget returns the index of the last budget that looks like ours, or -1.
func ourBudget(pool *unstructured.Unstructured, budgets []any) int {
	ours := budgetFor(DisruptionBound(pool))
	for i, b := range slices.Backward(budgets) {
		if DisruptionPaused(pool) && reflect.DeepEqual(b, ours) {
			return i
		}
	}
	return -1
}

func budgetFor(nodes int) any { return map[string]any{"nodes": strconv.Itoa(nodes)} }

// ResumeDisruption takes our budget and our annotation off a NodePool. If somebody removed our budget it leaves the
// list alone. It returns false if the annotation is not there.
func ResumeDisruption(pool *unstructured.Unstructured) bool {
	if !DisruptionPaused(pool) {
		return false
	}
	budgets, _, err := unstructured.NestedSlice(pool.Object, "spec", "disruption", "budgets")
	ours, wasUnbounded := ourBudget(pool, budgets), Unbounded(pool)
	marks := pool.GetAnnotations()
	delete(marks, v1alpha1.AnnotationDisruption)
	pool.SetAnnotations(marks)
	switch {
	case err != nil || ours < 0 && len(budgets) > 0:
	case len(budgets) < 2 && !wasUnbounded: // no list means Karpenter's default, an empty one would allow everything
		unstructured.RemoveNestedField(pool.Object, "spec", "disruption", "budgets")
	default: // this list was read from the object, so it can be written to it
		_ = unstructured.SetNestedSlice(pool.Object, slices.Delete(budgets, max(ours, 0), ours+1), "spec", "disruption", "budgets")
	}
	return true
}
