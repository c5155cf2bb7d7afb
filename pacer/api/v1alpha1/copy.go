package v1alpha1

import (
	"reflect"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
)

// copyOf returns a copy that shares no memory with the original.
func copyOf[T any](in *T) *T {
	if in == nil {
		return nil
	}
	out := new(T)
	copyInto(in, out)
	return out
}

func copyInto[T any](in, out *T) {
	*out = *in
	unshare(reflect.ValueOf(out).Elem())
}

// unshare copies the memory that a value shares with the one that it was assigned from.
func unshare(v reflect.Value) {
	if v.IsZero() { // it has no memory, and nil stays nil
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		copied := reflect.New(v.Type().Elem())
		copied.Elem().Set(v.Elem())
		unshare(copied.Elem())
		v.Set(copied)
	case reflect.Slice:
		copied := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(copied, v)
		for i := range copied.Len() {
			unshare(copied.Index(i))
		}
		v.Set(copied)
	case reflect.Map: // labels and annotations, so only text
		copied := reflect.MakeMapWithSize(v.Type(), v.Len())
		for entries := v.MapRange(); entries.Next(); {
			copied.SetMapIndex(entries.Key(), entries.Value())
		}
		v.Set(copied)
	case reflect.Struct:
		switch value := v.Addr().Interface().(type) {
		case *time.Time: // its memory never changes
		case *resource.Quantity:
			*value = value.DeepCopy()
		default:
			for i := range v.NumField() {
				unshare(v.Field(i))
			}
		}
	}
}

// These methods make the kinds objects of Kubernetes.

func (in *PullBudget) DeepCopyObject() runtime.Object     { return in.DeepCopy() }
func (in *PullBudgetList) DeepCopyObject() runtime.Object { return in.DeepCopy() }
func (in *PacePolicy) DeepCopyObject() runtime.Object     { return in.DeepCopy() }
func (in *PacePolicyList) DeepCopyObject() runtime.Object { return in.DeepCopy() }
func (in *PrePull) DeepCopyObject() runtime.Object        { return in.DeepCopy() }
func (in *PrePullList) DeepCopyObject() runtime.Object    { return in.DeepCopy() }

// Users of Kubernetes types expect these two methods on each type.

func (in *AccountStatus) DeepCopy() *AccountStatus         { return copyOf(in) }
func (in *Breaker) DeepCopy() *Breaker                     { return copyOf(in) }
func (in *BreakerKept) DeepCopy() *BreakerKept             { return copyOf(in) }
func (in *BreakerStatus) DeepCopy() *BreakerStatus         { return copyOf(in) }
func (in *BudgetCredentials) DeepCopy() *BudgetCredentials { return copyOf(in) }
func (in *BudgetMatch) DeepCopy() *BudgetMatch             { return copyOf(in) }
func (in *ChargePerPull) DeepCopy() *ChargePerPull         { return copyOf(in) }
func (in *ClassMapping) DeepCopy() *ClassMapping           { return copyOf(in) }
func (in *ClassUnits) DeepCopy() *ClassUnits               { return copyOf(in) }
func (in *Egress) DeepCopy() *Egress                       { return copyOf(in) }
func (in *FlowStatus) DeepCopy() *FlowStatus               { return copyOf(in) }
func (in *Forecast) DeepCopy() *Forecast                   { return copyOf(in) }
func (in *Limit) DeepCopy() *Limit                         { return copyOf(in) }
func (in *NamespaceWeight) DeepCopy() *NamespaceWeight     { return copyOf(in) }
func (in *Nodes) DeepCopy() *Nodes                         { return copyOf(in) }
func (in *OverrideRecord) DeepCopy() *OverrideRecord       { return copyOf(in) }
func (in *PacePolicy) DeepCopy() *PacePolicy               { return copyOf(in) }
func (in *PacePolicyList) DeepCopy() *PacePolicyList       { return copyOf(in) }
func (in *PacePolicySpec) DeepCopy() *PacePolicySpec       { return copyOf(in) }
func (in *PacePolicyStatus) DeepCopy() *PacePolicyStatus   { return copyOf(in) }
func (in *PauseOn) DeepCopy() *PauseOn                     { return copyOf(in) }
func (in *PrePull) DeepCopy() *PrePull                     { return copyOf(in) }
func (in *PrePullList) DeepCopy() *PrePullList             { return copyOf(in) }
func (in *Probe) DeepCopy() *Probe                         { return copyOf(in) }
func (in *PullBudget) DeepCopy() *PullBudget               { return copyOf(in) }
func (in *PullBudgetList) DeepCopy() *PullBudgetList       { return copyOf(in) }
func (in *PullBudgetSpec) DeepCopy() *PullBudgetSpec       { return copyOf(in) }
func (in *PullBudgetStatus) DeepCopy() *PullBudgetStatus   { return copyOf(in) }
func (in *Reserve) DeepCopy() *Reserve                     { return copyOf(in) }
func (in *Rollouts) DeepCopy() *Rollouts                   { return copyOf(in) }
func (in *ShadowCounts) DeepCopy() *ShadowCounts           { return copyOf(in) }
func (in *ShadowHold) DeepCopy() *ShadowHold               { return copyOf(in) }
func (in *ShadowHour) DeepCopy() *ShadowHour               { return copyOf(in) }
func (in *ShadowStatus) DeepCopy() *ShadowStatus           { return copyOf(in) }
func (in *ShadowWorkload) DeepCopy() *ShadowWorkload       { return copyOf(in) }
func (in *Share) DeepCopy() *Share                         { return copyOf(in) }
func (in *SpentBucket) DeepCopy() *SpentBucket             { return copyOf(in) }
func (in *UseStatus) DeepCopy() *UseStatus                 { return copyOf(in) }
func (in *Waves) DeepCopy() *Waves                         { return copyOf(in) }

func (in *AccountStatus) DeepCopyInto(out *AccountStatus)         { copyInto(in, out) }
func (in *Breaker) DeepCopyInto(out *Breaker)                     { copyInto(in, out) }
func (in *BreakerKept) DeepCopyInto(out *BreakerKept)             { copyInto(in, out) }
func (in *BreakerStatus) DeepCopyInto(out *BreakerStatus)         { copyInto(in, out) }
func (in *BudgetCredentials) DeepCopyInto(out *BudgetCredentials) { copyInto(in, out) }
func (in *BudgetMatch) DeepCopyInto(out *BudgetMatch)             { copyInto(in, out) }
func (in *ChargePerPull) DeepCopyInto(out *ChargePerPull)         { copyInto(in, out) }
func (in *ClassMapping) DeepCopyInto(out *ClassMapping)           { copyInto(in, out) }
func (in *ClassUnits) DeepCopyInto(out *ClassUnits)               { copyInto(in, out) }
func (in *Egress) DeepCopyInto(out *Egress)                       { copyInto(in, out) }
func (in *FlowStatus) DeepCopyInto(out *FlowStatus)               { copyInto(in, out) }
func (in *Forecast) DeepCopyInto(out *Forecast)                   { copyInto(in, out) }
func (in *Limit) DeepCopyInto(out *Limit)                         { copyInto(in, out) }
func (in *NamespaceWeight) DeepCopyInto(out *NamespaceWeight)     { copyInto(in, out) }
func (in *Nodes) DeepCopyInto(out *Nodes)                         { copyInto(in, out) }
func (in *OverrideRecord) DeepCopyInto(out *OverrideRecord)       { copyInto(in, out) }
func (in *PacePolicy) DeepCopyInto(out *PacePolicy)               { copyInto(in, out) }
func (in *PacePolicyList) DeepCopyInto(out *PacePolicyList)       { copyInto(in, out) }
func (in *PacePolicySpec) DeepCopyInto(out *PacePolicySpec)       { copyInto(in, out) }
func (in *PacePolicyStatus) DeepCopyInto(out *PacePolicyStatus)   { copyInto(in, out) }
func (in *PauseOn) DeepCopyInto(out *PauseOn)                     { copyInto(in, out) }
func (in *Probe) DeepCopyInto(out *Probe)                         { copyInto(in, out) }
func (in *PullBudget) DeepCopyInto(out *PullBudget)               { copyInto(in, out) }
func (in *PullBudgetList) DeepCopyInto(out *PullBudgetList)       { copyInto(in, out) }
func (in *PullBudgetSpec) DeepCopyInto(out *PullBudgetSpec)       { copyInto(in, out) }
func (in *PullBudgetStatus) DeepCopyInto(out *PullBudgetStatus)   { copyInto(in, out) }
func (in *Reserve) DeepCopyInto(out *Reserve)                     { copyInto(in, out) }
func (in *Rollouts) DeepCopyInto(out *Rollouts)                   { copyInto(in, out) }
func (in *ShadowCounts) DeepCopyInto(out *ShadowCounts)           { copyInto(in, out) }
func (in *ShadowHold) DeepCopyInto(out *ShadowHold)               { copyInto(in, out) }
func (in *ShadowHour) DeepCopyInto(out *ShadowHour)               { copyInto(in, out) }
func (in *ShadowStatus) DeepCopyInto(out *ShadowStatus)           { copyInto(in, out) }
func (in *ShadowWorkload) DeepCopyInto(out *ShadowWorkload)       { copyInto(in, out) }
func (in *Share) DeepCopyInto(out *Share)                         { copyInto(in, out) }
func (in *SpentBucket) DeepCopyInto(out *SpentBucket)             { copyInto(in, out) }
func (in *UseStatus) DeepCopyInto(out *UseStatus)                 { copyInto(in, out) }
func (in *Waves) DeepCopyInto(out *Waves)                         { copyInto(in, out) }
