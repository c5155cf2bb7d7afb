package arch

import (
	"go/ast"
	"slices"
	"testing"
)

// A type that embeds another of its package gets all its methods, and readers can no longer tell which part a method needs.
// Types without methods are only data, and may be embedded.
func TestPartsOfTheEngineLedgerAndTrackerHaveNames(t *testing.T) {
	t.Parallel()
	folders := []string{"pacer/core/engine", "pacer/core/quota", "pacer/kube/tracking", "pacer/kube/deletions"}
	structs := 0
	for _, p := range load(t) {
		if !slices.Contains(folders, p.folder()) {
			continue
		}
		sources := parse(t, p)
		hasMethods := map[string]bool{}
		for _, s := range sources {
			for _, decl := range s.file.Decls {
				if f, ok := decl.(*ast.FuncDecl); ok && f.Recv != nil {
					hasMethods[typeName(f.Recv.List[0].Type)] = true
				}
			}
		}
		for _, s := range sources {
			ast.Inspect(s.file, func(n ast.Node) bool {
				st, ok := n.(*ast.StructType)
				if !ok {
					return true
				}
				structs++
				for _, field := range st.Fields.List {
					if name := typeName(field.Type); len(field.Names) == 0 && name != "" && hasMethods[name] && !ast.IsExported(name) {
						t.Errorf("%s: %s is embedded with its methods: give the field a name", s.position(field), name)
					}
				}
				return true
			})
		}
	}
	if structs == 0 {
		t.Error("no struct was found, so the test guards nothing")
	}
}

// typeName returns the name of a type of the same package, or of what it points to. It is empty for other types.
func typeName(e ast.Expr) string {
	if pointer, ok := e.(*ast.StarExpr); ok {
		e = pointer.X
	}
	if name, ok := e.(*ast.Ident); ok {
		return name.Name
	}
	return ""
}
