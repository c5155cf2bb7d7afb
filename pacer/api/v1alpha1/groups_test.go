package v1alpha1_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
)

// TestEveryPolicyFieldReachesItsGroups fails for a new field of the spec until the field is listed here, either with the
// kinds of groups that it changes or as a field that is no setting of a group.
func TestEveryPolicyFieldReachesItsGroups(t *testing.T) {
	t.Parallel()
	type spec = v1alpha1.PacePolicySpec
	placeable := []v1alpha1.GroupKind{v1alpha1.PlaceablePods}
	pods := []v1alpha1.GroupKind{v1alpha1.PlaceablePods, v1alpha1.UnplaceablePods}
	nodes := []v1alpha1.GroupKind{v1alpha1.NewNodes}
	all := slices.Concat(pods, nodes)
	settings := map[string]struct {
		change func(*spec)
		kinds  []v1alpha1.GroupKind
	}{
		"Mode":                  {func(s *spec) { s.Mode = v1alpha1.Shadow }, pods},
		"PullFirst.Only":        {func(s *spec) { s.PullFirst.Only = true }, pods},
		"Placement.Follow":      {func(s *spec) { s.Placement.Follow = v1alpha1.FollowNever }, placeable},
		"Placement.MinNodes":    {func(s *spec) { s.Placement.MinNodes = new(int32(7)) }, placeable},
		"Placement.NewNodes":    {func(s *spec) { s.Placement.NewNodes = v1alpha1.FollowNever }, placeable},
		"Placement.SpareCopies": {func(s *spec) { s.Placement.SpareCopies = true }, nil},
		"Placement.Rebalance":   {func(s *spec) { s.Placement.Rebalance = true }, nil},
		"Waves.By":              {func(s *spec) { s.Waves.By = "Zone" }, pods},
		"Waves.Size":            {func(s *spec) { s.Waves.Size = 7 }, pods},
		"Waves.Canary":          {func(s *spec) { s.Waves.Canary = 7 }, all},
		"Nodes.Size":            {func(s *spec) { s.Nodes.Size = 7 }, nodes},
		"PauseOn.FailureRate":   {func(s *spec) { s.PauseOn.FailureRate = new(intstr.FromString("70%")) }, all},
		"PauseOn.ResumeBelow":   {func(s *spec) { s.PauseOn.ResumeBelow = new(intstr.FromString("7%")) }, nil},
		"PauseOn.MinPods":       {func(s *spec) { s.PauseOn.MinPods = new(int32(7)) }, all},
		"PauseOn.Window":        {func(s *spec) { s.PauseOn.Window = &metav1.Duration{Duration: time.Hour} }, all},
		"Weights":               {func(s *spec) { s.Weights = []v1alpha1.NamespaceWeight{{Namespace: "shop", Weight: 7}} }, pods},
	}
	notOfGroups := []string{
		"NamespaceSelector", "PodSelector", "MaxHold", "MaxGatedPerNamespace", "DeleteFirst", "PullFirst.Rollouts", // admission reads these
		"PullFirst.Drains", "PullFirst.MaxDrainHold", "PullFirst.Operators.ServiceAccounts",
		"Audit.FromNodes",             // the daily check of images reads it
		"Placement.EvictWithEmptyDir", // its effect depends on the pod
		"DefaultClass", "Classes",     // the class depends on the pod
		"Nodes.Hold", "Nodes.AutoscalerKnowsTaint", "Nodes.MaxHold", "Nodes.PauseDisruption", "Rollouts.AbortBadImage", // the controller acts on these
	}
	for _, field := range settingsOf(reflect.TypeFor[spec](), "") {
		setting, listed := settings[field]
		if !listed {
			if !slices.Contains(notOfGroups, field) {
				t.Errorf("%s is not listed: if the engine needs it, set it in ApplyTo and add it to settings, or else add it to notOfGroups", field)
			}
			continue
		}
		base := &spec{}
		base.Default()
		changed := base.DeepCopy()
		setting.change(changed)
		for _, kind := range all {
			before := engine.Group{Namespace: "shop"}
			after := before
			base.ApplyTo(&before, kind)
			changed.ApplyTo(&after, kind)
			if got, want := !reflect.DeepEqual(before, after), slices.Contains(setting.kinds, kind); got != want {
				t.Errorf("%s changes groups of kind %d: %t, want %t", field, kind, got, want)
			}
		}
	}
}

// settingsOf returns the paths of the fields of a struct, and descends into the structs of the same package.
func settingsOf(typ reflect.Type, prefix string) (paths []string) {
	for field := range typ.Fields() {
		inner := field.Type
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		if inner.Kind() == reflect.Struct && inner.PkgPath() == typ.PkgPath() {
			paths = append(paths, settingsOf(inner, prefix+field.Name+".")...)
		} else {
			paths = append(paths, prefix+field.Name)
		}
	}
	return paths
}

// TestNoCallerCopiesPolicyFieldsByHand finds code that stores the result of a single getter in a field, instead of
// calling ApplyTo. It reads the syntax only, so it misses a result that passes through a variable first.
func TestNoCallerCopiesPolicyFieldsByHand(t *testing.T) {
	t.Parallel()
	files := token.NewFileSet()
	check := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil || file.Name.Name == "v1alpha1" {
			return err
		}
		for node := range ast.Preorder(file) {
			for _, value := range storedInFields(node) {
				if getter := groupGetterIn(value); getter != "" {
					t.Errorf("%s stores the result of %s: use PacePolicySpec.ApplyTo", files.Position(value.Pos()), getter)
				}
			}
		}
		return nil
	}
	for _, folder := range []string{"pacer", "plugin", "simulate"} {
		if err := filepath.WalkDir(filepath.Join("..", "..", "..", folder), check); err != nil {
			t.Fatal(err)
		}
	}
}

// storedInFields returns the values that an assignment or an element of a literal stores in fields.
func storedInFields(node ast.Node) (values []ast.Expr) {
	switch node := node.(type) {
	case *ast.KeyValueExpr:
		values = append(values, node.Value)
	case *ast.AssignStmt:
		for i, value := range node.Rhs {
			if _, isField := node.Lhs[i].(*ast.SelectorExpr); isField {
				values = append(values, value)
			}
		}
	}
	return values
}

// groupGetterIn returns the name of the getter that an expression calls, if the getter returns a setting of a group.
func groupGetterIn(value ast.Expr) string {
	call, isCall := value.(*ast.CallExpr)
	if !isCall {
		return ""
	}
	getters := []string{"EngineFollow", "WeightOf"}
	if method, isMethod := call.Fun.(*ast.SelectorExpr); isMethod && slices.Contains(getters, method.Sel.Name) {
		return method.Sel.Name
	}
	return ""
}
