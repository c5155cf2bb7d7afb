package v1alpha1

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/resource"
)

// fill sets each field, so that nothing is nil or empty.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		fill(v.Index(0))
		fill(v.Index(1))
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.ValueOf("key"), reflect.ValueOf("value"))
	case reflect.Struct:
		switch value := v.Addr().Interface().(type) {
		case *time.Time:
			*value = time.Unix(1e9, 0)
		case *resource.Quantity:
			*value = resource.MustParse("0.123456789012345678901234567890") // too long for the struct, so it is behind a pointer
		default:
			for _, field := range v.Fields() {
				fill(field)
			}
		}
	case reflect.String:
		v.SetString("text")
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Uint8:
		v.SetUint(7)
	default:
		v.SetInt(7)
	}
}

// shared returns the paths at which two values share memory.
func shared(a, b reflect.Value, path string) (places []string) {
	switch a.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		if a.Type() != reflect.TypeFor[*time.Location]() && !a.IsNil() && a.Pointer() == b.Pointer() {
			return []string{path}
		}
	}
	switch a.Kind() {
	case reflect.Pointer:
		if !a.IsNil() {
			return shared(a.Elem(), b.Elem(), path)
		}
	case reflect.Slice:
		for i := range a.Len() {
			places = append(places, shared(a.Index(i), b.Index(i), path+"[]")...)
		}
	case reflect.Struct:
		for i := range a.NumField() {
			places = append(places, shared(a.Field(i), b.Field(i), path+"."+a.Type().Field(i).Name)...)
		}
	}
	return places
}

func TestCopiesAreEqualAndShareNothing(t *testing.T) {
	t.Parallel()
	budgets, policies, prePulls := &PullBudgetList{}, &PacePolicyList{}, &PrePullList{}
	fill(reflect.ValueOf(budgets).Elem())
	fill(reflect.ValueOf(policies).Elem())
	fill(reflect.ValueOf(prePulls).Elem())
	for _, pair := range [][2]any{{budgets, budgets.DeepCopyObject()}, {policies, policies.DeepCopyObject()}, {prePulls, prePulls.DeepCopyObject()}} {
		if diff := cmp.Diff(pair[0], pair[1]); diff != "" {
			t.Errorf("copy of %T (-want +got):\n%s", pair[0], diff)
		}
		if places := shared(reflect.ValueOf(pair[0]), reflect.ValueOf(pair[1]), ""); len(places) > 0 {
			t.Errorf("the copy of %T shares %s", pair[0], strings.Join(places, ", "))
		}
	}
	if (*PullBudget)(nil).DeepCopy() != nil {
		t.Error("a copy of nothing is something")
	}
}

func BenchmarkDeepCopy(b *testing.B) {
	budget := &PullBudget{}
	fill(reflect.ValueOf(budget).Elem())
	b.ReportAllocs()
	for b.Loop() {
		budget.DeepCopy()
	}
}
