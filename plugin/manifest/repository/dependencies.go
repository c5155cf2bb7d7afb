package repository

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/plugin/manifest"
)

// chartCopy copies a chart to a temporary directory, and adds its dependencies there. `helm dependency build` would write to the
// repository, and Helm follows any link.
type chartCopy struct {
	*rendering
	source *source
	made   *product
	set    []string
	size   input.Size
}

// dependency is an entry of a chart's dependencies.
type dependency struct {
	Name       string `json:"name"`
	Alias      string `json:"alias"`
	Version    any    `json:"version"` // YAML reads 1.2 as a number
	Repository string `json:"repository"`
	Condition  string `json:"condition"`
}

// chart copies a chart and its dependencies. values are those that it gets from outside.
func (c *chartCopy) chart(ctx context.Context, from, to string, values map[string]any, depth int) error {
	if depth > maxDepth {
		return fmt.Errorf("%s depends on itself", c.show(from))
	}
	if err := c.folder(from, to, depth); err != nil {
		return err
	}
	own, _ := c.valuesIn(c.source, filepath.Join(from, "values.yaml")) // Helm reports a mistake
	values = merged(own, values)
	for _, name := range []string{chartFile, "requirements.yaml"} {
		documents := c.documents(filepath.Join(to, name))
		if len(documents) == 0 {
			continue
		}
		fields := maps.Clone(documents[0].Object)
		listed, _ := fields["dependencies"].([]any)
		var kept []any
		for _, entry := range listed {
			isThere, err := c.dependency(ctx, from, to, dependencyOf(entry), values, depth)
			if err != nil {
				return err
			}
			if isThere {
				kept = append(kept, entry)
			}
		}
		if len(kept) < len(listed) { // Helm refuses a chart that lacks one, even if that is disabled
			fields["dependencies"] = kept
			text, _ := json.Marshal(fields) // cannot fail: it was JSON
			if err := c.Disk.WriteFile(filepath.Join(to, name), text); err != nil {
				return err
			}
		}
	}
	return nil
}

func dependencyOf(entry any) (d dependency) {
	text, _ := json.Marshal(entry) // cannot fail: it was JSON
	_ = json.Unmarshal(text, &d)   // Helm reports a mistake
	return d
}

// dependency adds a dependency to the copy of a chart. It reports whether the copy has it.
func (c *chartCopy) dependency(ctx context.Context, from, to string, d dependency, values map[string]any, depth int) (bool, error) {
	inner, _ := values[cmp.Or(d.Alias, d.Name)].(map[string]any)
	folder := filepath.Join(to, "charts")
	packed := regexp.MustCompile(`^` + regexp.QuoteMeta(d.Name) + `(-v?\d.*)?\.tgz$`)
	entries, _ := c.list(folder)
	for _, e := range entries {
		if sub := filepath.Join(folder, e.Name()); e.IsDir() && c.chartName(sub) == d.Name {
			if original := filepath.Join(from, "charts", e.Name()); c.isDir(original) { // it may have dependencies of its own
				return true, c.chart(ctx, c.real(original), sub, inner, depth+1)
			}
			return true, nil
		} else if packed.MatchString(e.Name()) {
			return true, nil
		}
	}
	target := filepath.Join(folder, fmt.Sprint("dependency-", len(entries)))
	if path, isLocal := strings.CutPrefix(d.Repository, "file://"); isLocal {
		local := c.real(filepath.Join(from, path))
		c.made.used = append(c.made.used, c.partsOfChart(local)...)
		return true, c.chart(ctx, local, target, inner, depth+1)
	}
	if !c.isEnabled(d, values) {
		return false, nil
	}
	chart := remoteChart{repository: d.Repository, name: d.Name, version: c.lockedVersion(from, d)}
	outcome := c.remote("the chart " + chart.String())
	if c.fetch || !remoteRepository.MatchString(d.Repository) {
		pulled, err := c.pull(ctx, chart)
		if err == nil {
			return true, c.folder(pulled, target, depth)
		}
		outcome = notCounted(manifest.UnrenderedChart, "cannot be downloaded: "+brief(err))
	}
	c.made.gaps = append(c.made.gaps, gap{name: "Chart/" + d.Name, outcome: outcome})
	return false, nil
}

// isEnabled reports whether a dependency may be rendered. The first path of its condition that has a value decides.
func (c *chartCopy) isEnabled(d dependency, values map[string]any) bool {
	for path := range strings.SplitSeq(d.Condition, ",") {
		path = strings.TrimSpace(path)
		if slices.ContainsFunc(c.set, func(arg string) bool { return strings.Contains(arg, path+"=") && !strings.HasSuffix(arg, "=false") }) {
			return true
		}
		if enabled, isSet := valueAt(values, path).(bool); isSet {
			return enabled
		}
	}
	return true
}

// lockedVersion returns the version that `helm dependency build` would download.
func (c *chartCopy) lockedVersion(dir string, d dependency) string {
	for _, lock := range slices.Concat(c.documents(filepath.Join(dir, "Chart.lock")), c.documents(filepath.Join(dir, "requirements.lock"))) {
		entries, _ := lock.Object["dependencies"].([]any)
		for _, entry := range entries {
			if locked := dependencyOf(entry); locked.Name == d.Name && locked.Repository == d.Repository {
				d = locked
			}
		}
	}
	if d.Version == nil {
		return ""
	}
	return fmt.Sprint(d.Version)
}

// folder copies the files in and below a directory.
func (c *chartCopy) folder(from, to string, depth int) error {
	if !c.mayRead(c.source, from) {
		return fmt.Errorf("%s is outside of the repository", c.show(from))
	}
	entries, err := c.list(from)
	if err != nil {
		return err
	}
	if depth > 2*maxDepth {
		return fmt.Errorf("the links in %s form a ring", c.show(from))
	}
	if err := c.Disk.MkdirAll(to); err != nil {
		return err
	}
	for _, e := range entries {
		path, isLink := filepath.Join(from, e.Name()), e.Type()&fs.ModeSymlink != 0
		if isLink {
			path = c.real(path)
		}
		switch {
		case untrackedFolder.MatchString(e.Name()), toolFolder.MatchString(e.Name()), !e.IsDir() && !isLink && !e.Type().IsRegular():
		case isLink && within(from, path):
			err = fmt.Errorf("the links in %s form a ring", c.show(from))
		case e.IsDir() || isLink && c.isDir(path):
			err = c.folder(path, filepath.Join(to, e.Name()), depth+1)
		case isLink && !c.mayRead(c.source, path):
			err = fmt.Errorf("%s is a link that leaves the repository", c.show(filepath.Join(from, e.Name())))
		default:
			err = c.file(path, filepath.Join(to, e.Name()))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *chartCopy) file(from, to string) error {
	file, err := c.Disk.Open(from)
	if err != nil {
		return err
	}
	defer file.Close()
	data, err := input.Read(file, manifest.MaxSize-c.size)
	if err != nil {
		return fmt.Errorf("%s: the chart exceeds the limit of %s, or cannot be read", c.show(from), manifest.MaxSize)
	}
	c.size += input.Size(len(data))
	return c.Disk.WriteFile(to, data)
}
