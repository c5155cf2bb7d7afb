package v1alpha1

import (
	"maps"
	"reflect"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
)

// copyOf returns a copy that shares no memory with the original.
func copyOf[T any](in T) T {
	unshare(reflect.ValueOf(&in).Elem())
	return in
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
		v.Set(reflect.ValueOf(maps.Clone(v.Interface().(map[string]string))))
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

func (in *AccountStatus) DeepCopyInto(out *AccountStatus)         { *out = copyOf(*in) }
func (in *Breaker) DeepCopyInto(out *Breaker)                     { *out = copyOf(*in) }
func (in *BreakerKept) DeepCopyInto(out *BreakerKept)             { *out = copyOf(*in) }
func (in *BreakerStatus) DeepCopyInto(out *BreakerStatus)         { *out = copyOf(*in) }
func (in *BudgetCredentials) DeepCopyInto(out *BudgetCredentials) { *out = copyOf(*in) }
func (in *BudgetMatch) DeepCopyInto(out *BudgetMatch)             { *out = copyOf(*in) }
func (in *ChargePerPull) DeepCopyInto(out *ChargePerPull)         { *out = copyOf(*in) }
func (in *ClassMapping) DeepCopyInto(out *ClassMapping)           { *out = copyOf(*in) }
func (in *ClassUnits) DeepCopyInto(out *ClassUnits)               { *out = copyOf(*in) }
func (in *Egress) DeepCopyInto(out *Egress)                       { *out = copyOf(*in) }
func (in *FlowStatus) DeepCopyInto(out *FlowStatus)               { *out = copyOf(*in) }
func (in *Forecast) DeepCopyInto(out *Forecast)                   { *out = copyOf(*in) }
func (in *Limit) DeepCopyInto(out *Limit)                         { *out = copyOf(*in) }
func (in *NamespaceWeight) DeepCopyInto(out *NamespaceWeight)     { *out = copyOf(*in) }
func (in *Nodes) DeepCopyInto(out *Nodes)                         { *out = copyOf(*in) }
func (in *OverrideRecord) DeepCopyInto(out *OverrideRecord)       { *out = copyOf(*in) }
func (in *PacePolicy) DeepCopyInto(out *PacePolicy)               { *out = copyOf(*in) }
func (in *PacePolicyList) DeepCopyInto(out *PacePolicyList)       { *out = copyOf(*in) }
func (in *PacePolicySpec) DeepCopyInto(out *PacePolicySpec)       { *out = copyOf(*in) }
func (in *PacePolicyStatus) DeepCopyInto(out *PacePolicyStatus)   { *out = copyOf(*in) }
func (in *PauseOn) DeepCopyInto(out *PauseOn)                     { *out = copyOf(*in) }
func (in *Probe) DeepCopyInto(out *Probe)                         { *out = copyOf(*in) }
func (in *PullBudget) DeepCopyInto(out *PullBudget)               { *out = copyOf(*in) }
func (in *PullBudgetList) DeepCopyInto(out *PullBudgetList)       { *out = copyOf(*in) }
func (in *PullBudgetSpec) DeepCopyInto(out *PullBudgetSpec)       { *out = copyOf(*in) }
func (in *PullBudgetStatus) DeepCopyInto(out *PullBudgetStatus)   { *out = copyOf(*in) }
func (in *Reserve) DeepCopyInto(out *Reserve)                     { *out = copyOf(*in) }
func (in *Rollouts) DeepCopyInto(out *Rollouts)                   { *out = copyOf(*in) }
func (in *ShadowCounts) DeepCopyInto(out *ShadowCounts)           { *out = copyOf(*in) }
func (in *ShadowHold) DeepCopyInto(out *ShadowHold)               { *out = copyOf(*in) }
func (in *ShadowHour) DeepCopyInto(out *ShadowHour)               { *out = copyOf(*in) }
func (in *ShadowStatus) DeepCopyInto(out *ShadowStatus)           { *out = copyOf(*in) }
func (in *ShadowWorkload) DeepCopyInto(out *ShadowWorkload)       { *out = copyOf(*in) }
func (in *Share) DeepCopyInto(out *Share)                         { *out = copyOf(*in) }
func (in *SpentBucket) DeepCopyInto(out *SpentBucket)             { *out = copyOf(*in) }
func (in *UseStatus) DeepCopyInto(out *UseStatus)                 { *out = copyOf(*in) }
func (in *Waves) DeepCopyInto(out *Waves)                         { *out = copyOf(*in) }

func (in *AnonymousPullSecret) DeepCopy() *AnonymousPullSecret        { return copyOf(in) }
func (in *AnonymousPullSecret) DeepCopyInto(out *AnonymousPullSecret) { *out = copyOf(*in) }
