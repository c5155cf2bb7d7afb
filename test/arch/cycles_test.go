package arch

import (
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestFilesOfTheTrackerOnlyUseThoseBelow(t *testing.T) {
	t.Parallel()
	checkFloors(t, "pacer/kube/tracking")
}

func TestFilesOfHeldDeletionsOnlyUseThoseBelow(t *testing.T) {
	t.Parallel()
	checkFloors(t, "pacer/kube/deletions")
}

func TestFilesOfTheEngineOnlyUseThoseBelow(t *testing.T) {
	t.Parallel()
	checkFloors(t, "pacer/core/engine")
}

func TestFilesOfTheLedgerOnlyUseThoseBelow(t *testing.T) {
	t.Parallel()
	checkFloors(t, "pacer/core/quota")
}

func checkFloors(t *testing.T, folder string) {
	t.Helper()
	floors, circles := floorsOf(usesBetweenFiles(t, folder))
	for _, circle := range circles {
		t.Errorf("a use runs back up: %s. Move what is used to a file below", circle)
	}
	onFloor := map[int][]string{}
	for _, file := range slices.Sorted(maps.Keys(floors)) {
		onFloor[floors[file]] = append(onFloor[floors[file]], file)
	}
	for floor := len(onFloor); floor > 0; floor-- {
		t.Logf("floor %d: %s", floor, strings.Join(onFloor[floor], " "))
	}
	if len(onFloor) < 2 {
		t.Errorf("no file of %s uses another: the test found no uses, and guards nothing", folder)
	}
}

func TestFloorsAndCirclesAreFound(t *testing.T) {
	t.Parallel()
	floors, circles := floorsOf(fileUses{"roof": {"wall": "W", "ground": "G"}, "wall": {"ground": "G"}})
	if want := map[string]int{"ground": 1, "wall": 2, "roof": 3}; !maps.Equal(floors, want) || circles != nil {
		t.Errorf("floors %v and circles %v, want %v and none", floors, circles, want)
	}
	if _, circles := floorsOf(fileUses{"a": {"b": "B"}, "b": {"c": "C"}, "c": {"a": "A"}}); len(circles) != 1 {
		t.Errorf("three files in a circle: %v, want one use that runs up", circles)
	}
}

// fileUses has for each file the files that it uses, each with one of the names that it takes from there.
type fileUses map[string]map[string]string

// floorsOf puts each file above all that it uses, and returns the uses that make this impossible.
func floorsOf(uses fileUses) (floors map[string]int, circles []string) {
	const underway = -1
	floors = map[string]int{}
	var place func(file string)
	place = func(file string) {
		floors[file] = underway
		below := 0
		for _, used := range slices.Sorted(maps.Keys(uses[file])) {
			switch floors[used] {
			case 0:
				place(used)
			case underway:
				circles = append(circles, fmt.Sprintf("%s uses %s of %s", file, uses[file][used], used))
			}
			below = max(below, floors[used])
		}
		floors[file] = below + 1
	}
	for _, file := range slices.Sorted(maps.Keys(uses)) {
		if floors[file] == 0 {
			place(file)
		}
	}
	return floors, circles
}

// usesBetweenFiles returns which files in a folder and below it use each other's names, as the compiler sees it.
func usesBetweenFiles(t *testing.T, folder string) fileUses {
	t.Helper()
	pkgs, err := list("-export", "-deps", "./"+folder+"/...")
	if err != nil {
		t.Fatal(err)
	}
	files, compiled, uses := token.NewFileSet(), map[string]string{}, fileUses{}
	config := types.Config{Importer: importer.ForCompiler(files, "gc", func(path string) (io.ReadCloser, error) { return os.Open(compiled[path]) })}
	for _, p := range pkgs { // each comes after those that it imports
		if compiled[p.ImportPath] = p.Export; !within(p.folder(), folder) {
			continue
		}
		var sources []*ast.File
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			sources = append(sources, file)
		}
		info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
		if _, err := config.Check(p.ImportPath, files, sources, info); err != nil {
			t.Fatal(err)
		}
		for name, object := range info.Uses {
			_, user, _ := strings.Cut(files.Position(name.Pos()).Filename, "/"+folder+"/")
			_, used, inFolder := strings.Cut(files.Position(object.Pos()).Filename, "/"+folder+"/")
			if !inFolder || used == user {
				continue
			}
			if uses[user] == nil {
				uses[user] = map[string]string{}
			}
			uses[user][used] = name.Name
		}
	}
	return uses
}
