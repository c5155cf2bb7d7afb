package view

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/redact"
	"github.com/pullpace/pace/plugin/lists"
)

// JSON prints a model indented. Control characters are escaped because a terminal would obey them. They can only
// be inside strings, where JSON allows escapes.
func JSON(w io.Writer, model any) error {
	var text bytes.Buffer
	enc := json.NewEncoder(&text)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	if err := enc.Encode(model); err != nil {
		return fmt.Errorf("encoding the result: %w", err)
	}
	_, err := w.Write(escaped(redact.JSON(text.Bytes())))
	return err
}

// escaped returns JSON in which the characters that a terminal obeys, or that a parser of YAML rejects, are escapes.
func escaped(text []byte) []byte {
	var out bytes.Buffer
	for _, r := range string(text) {
		if steersTerminal(r) && r <= 0xffff || r == 0xfffe || r == 0xffff {
			fmt.Fprintf(&out, `\u%04x`, r)
		} else {
			out.WriteRune(r)
		}
	}
	return out.Bytes()
}

// steersTerminal reports whether a terminal could obey a character instead of showing it.
func steersTerminal(r rune) bool {
	return r != '\n' && (unicode.IsControl(r) || unicode.Is(unicode.Cf, r))
}

// YAML prints a model with the field names that JSON prints.
func YAML(w io.Writer, model any) error {
	text, err := json.Marshal(model)
	if err != nil {
		return fmt.Errorf("encoding the result: %w", err)
	}
	// The encoder would print a format character, such as a bidirectional control, as it is. After a NUL it is in double quotes,
	// where it can be an escape.
	text = formatCharacter.ReplaceAll(redact.JSON(text), []byte(`\u0000$0`))
	out, err := yaml.JSONToYAML(escaped(text))
	if err != nil {
		return fmt.Errorf("encoding the result: %w", err)
	}
	_, err = w.Write(afterNUL.ReplaceAllFunc(out, func(match []byte) []byte { return escaped(match[len(`\0`):]) }))
	return err
}

var (
	// formatCharacter matches those that the encoder of YAML does not escape.
	formatCharacter = regexp.MustCompile(`[^\P{Cf}\x{feff}\x{10000}-\x{10ffff}]`)
	afterNUL        = regexp.MustCompile(`\\0` + formatCharacter.String())
)

// line is a list of key=value pairs for scripts.
type line struct{ strings.Builder }

// add takes keys and values in turn. It leaves out empty values, and quotes those with a space, a quote or a "=".
func (l *line) add(pairs ...any) {
	for pair := range slices.Chunk(pairs, 2) {
		value := prose.Clean(fmt.Sprint(pair[1]))
		if strings.ContainsAny(value, " \"=") {
			value = strconv.Quote(value)
		}
		l.WriteString(when(value != "", fmt.Sprintf(" %s=%s", pair[0], value)))
	}
}

// free adds what the first account with known figures has free.
func (l *line) free(accounts []Account) {
	if i := slices.IndexFunc(accounts, func(a Account) bool { return a.Free != nil && !a.ReadingTooOld }); i >= 0 {
		l.add("free", *accounts[i].Free)
	}
}

func (l *line) write(w io.Writer, t time.Time, st Style) error {
	_, err := fmt.Fprintf(w, "%s%s\n", t.In(st.zone()).Format("15:04:05"), l.String())
	return err
}

// scriptRange turns "3 - 5" into "3..5".
func scriptRange(text string) string { return strings.ReplaceAll(text, " - ", "..") }

// scriptWindow returns what is left of a window, as "14:35:07..14:52:33".
func (s Style) scriptWindow(w Window) string {
	return s.clock(quota.Later(w.From, s.Now)) + ".." + s.clock(w.To)
}

// The Names of an answer are what `-o name` prints.

func (a Audit) Names() []string {
	return lists.Map(a.Images, func(i LostImage) string { return i.Image })
}

func (b Budgets) Names() []string {
	return lists.Map(b.Items, func(i Budget) string { return "pullbudget.pullpace.dev/" + i.Name })
}

func (c Check) Names() []string { return []string{c.Workload} }

func (c Cost) Names() []string { return []string{c.Workload} }

func (d Defaulted) Names() []string {
	return lists.Map(d.Fields, func(f DefaultedField) string { return f.Field })
}

func (d Diagnosis) Names() []string {
	return lists.Map(d.Findings, func(f Finding) string { return strings.TrimSuffix(f.Check+"/"+f.Registry, "/") })
}

func (e Explanation) Names() []string { return []string{e.Object} }

func (c FilesCost) Names() []string {
	return slices.Concat(lists.Map(c.Registries, func(r FilesRegistry) []string { return r.Images })...)
}

func (f Fix) Names() []string { return []string{fmt.Sprintf("%d/%s", f.Number, f.Kind)} }

func (i Install) Names() []string { return lists.Map(i.Objects, Applied.name) }

func (m Mode) Names() []string {
	return lists.Map(m.Policies, func(p PolicyMode) string { return "pacepolicy.pullpace.dev/" + p.Name })
}

func (c NodeCost) Names() []string { return []string{"nodepool/" + c.NodePool} }

func (c NodesCheck) Names() []string { return []string{"nodepool/" + c.Pool} }

func (u NodesUpgrade) Names() []string {
	return lists.Map(u.Nodes, func(n OldNode) string { return "node/" + n.Name })
}

func (o Order) Names() []string {
	return lists.Map(o.Objects, func(o Ordered) string { return o.Object })
}

func (p Permissions) Names() []string {
	return lists.Map(p.Rules, func(r Permission) string { return r.Who + "/" + r.Resource })
}

func (p PrePull) Names() []string { return []string{"prepull.pullpace.dev/" + p.Name} }

func (p Prediction) Names() []string { return []string{p.File} }

func (r Replay) Names() []string { return []string{r.File} }

func (r Rollout) Names() []string { return []string{r.Workload} }

func (s Shadow) Names() []string {
	return lists.Map(s.Policies, func(p string) string { return "pacepolicy.pullpace.dev/" + p })
}

func (s Solution) Names() []string { return strings.Fields(s.Answer) }

func (s Status) Names() []string {
	names := lists.Map(s.Held, func(g HeldGroup) string { return g.Namespace + "/" + g.Workload })
	names = lists.AppendNew(names, lists.Map(s.Paused, func(p Pause) string { return p.Namespace + "/" + p.Workload })...)
	return lists.AppendNew(names, lists.Map(s.HeldDeletions, func(d HeldDeletion) string { return d.Namespace + "/" + d.Workload })...)
}

func (s Stories) Names() []string { return lists.Map(s.Items, func(s Story) string { return s.Name }) }

func (s Sweep) Names() []string {
	return lists.Map(s.Points, func(p SweepPoint) string { return strings.Join(p.Values, ",") })
}

func (u Uninstall) Names() []string { return lists.Map(u.Deleted, Applied.name) }

func (u Unread) Names() []string {
	return lists.Map(u.Registries, func(r UnreadRegistry) string { return r.Registry })
}

func (v Version) Names() []string { return []string{v.Client} }
