package plugin

import (
	"flag"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var updateGuide = flag.Bool("update-guide", false, "rewrite what the guides show of commands")

// guides are the pages that show commands of the simulator.
var guides = []string{"../docs/simulate.md", "../docs/plan.md", "../docs/worked-case.md", "../README.md"}

// shownCommand is a command in the guide, with the output that the guide shows.
type shownCommand struct {
	args []string
	said string
}

// captures returns the commands in the console blocks of a page. It leaves out those that show errors, which tests in docs
// check, and those that show a running cluster.
func captures(page string) []shownCommand {
	var all []shownCommand
	for _, part := range strings.Split(page, "```console\n")[1:] {
		block, _, _ := strings.Cut(part, "```")
		block = strings.ReplaceAll(block, "CGO_ENABLED=0 go run ./cmd/kubectl-pace ", "kubectl pace ") // before the plugin is built
		for _, shown := range strings.Split("\n"+block, "\n$ kubectl pace ")[1:] {
			line, said, _ := strings.Cut(shown, "\n")
			said = strings.TrimSuffix(said, "\n") + "\n"
			showsCluster := strings.HasPrefix(line, "rollout ") || strings.HasPrefix(line, "check scaleup ")
			if !strings.HasPrefix(said, "error: ") && !showsCluster {
				all = append(all, shownCommand{words(line), said})
			}
		}
	}
	return all
}

// words splits a command line. Text in single quotes is one word.
func words(line string) []string {
	var out []string
	for i, part := range strings.Split(line, "'") {
		if i%2 == 1 {
			out = append(out, part)
			continue
		}
		out = append(out, strings.Fields(part)...)
	}
	return out
}

// passing matches what may differ in another version: the number of events and their hash. It need not match times,
// since the clock stands still in these tests.
var passing = regexp.MustCompile(`[0-9,]+ events|sha256 [0-9a-f]{64}`)

// alike reports whether the guide shows what was printed. A line of three dots stands for any lines.
func alike(shown, printed string) bool {
	shown, printed = passing.ReplaceAllString(shown, "-"), passing.ReplaceAllString(printed, "-")
	parts := strings.Split("\n"+shown, "\n...\n")
	for i, part := range parts {
		parts[i] = regexp.QuoteMeta(part)
	}
	return regexp.MustCompile(`\A` + strings.Join(parts, `\n(?s:.*\n)?`) + `\z`).MatchString("\n" + printed)
}

// refreshed returns what the guide shows, with the numbers and hashes that were printed now.
func refreshed(shown, printed string) string {
	current := passing.FindAllString(printed, -1)
	return passing.ReplaceAllStringFunc(shown, func(string) string {
		next := current[0]
		current = current[1:]
		return next
	})
}

// shortened returns as many of the first paragraphs that were printed as the guide shows before its dots.
func shortened(shown, printed string) string {
	paragraphs := strings.Split(printed, "\n\n")
	if count := strings.Count(shown, "\n\n") + 1; strings.HasSuffix(shown, "\n...\n") && strings.Count(shown, "\n...") == 1 && count < len(paragraphs) {
		return strings.Join(paragraphs[:count], "\n\n") + "\n...\n"
	}
	return printed
}

// exitCodeOf returns the exit code that goes with the output of a command. Only `plan` exits with its verdict.
func exitCodeOf(command, printed string) int {
	switch {
	case command == "plan" && (strings.HasPrefix(printed, "Pods would wait") || strings.HasPrefix(printed, "Pulls would fail")):
		return ExitHold
	case command == "plan" && strings.HasPrefix(printed, "Cannot tell"):
		return ExitUnknown
	}
	return ExitOK
}

// The test runs every command that a guide shows, on the first scenario of that page.
func TestTheGuideShowsWhatIsPrinted(t *testing.T) {
	t.Parallel()
	for _, guide := range guides {
		t.Run(guide, func(t *testing.T) {
			t.Parallel()
			showsWhatIsPrinted(t, guide)
		})
	}
}

func showsWhatIsPrinted(t *testing.T, guide string) {
	data, err := os.ReadFile(guide)
	if err != nil {
		t.Fatal(err)
	}
	page := string(data)
	_, rest, _ := strings.Cut(page, "```yaml\n")
	first, _, _ := strings.Cut(rest, "```")
	shown := captures(page)
	if len(shown) == 0 {
		t.Fatal("the guide shows no command with what it prints")
	}
	files := map[string]string{"first.yaml": first}
	for _, c := range shown {
		h := repositoryHarness(t, files)
		if i := slices.Index(c.args, ">"); i >= 0 {
			h.expect(h.run(c.args[:i]...), ExitOK)
			files[c.args[i+1]] = h.out.String()
			continue
		}
		code := h.run(c.args...)
		h.expect(code, exitCodeOf(c.args[0], h.out.String()))
		if strings.Contains(h.out.String(), "makes this worse") { // the first promise holds in our own examples too
			t.Errorf("%s: pods wait longer with Pace", strings.Join(c.args, " "))
		}
		if alike(c.said, h.out.String()) {
			if *updateGuide {
				page = strings.Replace(page, c.said, refreshed(c.said, h.out.String()), 1)
			}
			continue
		}
		if *updateGuide {
			page = strings.Replace(page, c.said, shortened(c.said, h.out.String()), 1)
			continue
		}
		t.Errorf("%s prints something else (-guide +printed); go test ./plugin -run Guide -update-guide rewrites it\n%s",
			strings.Join(c.args, " "), cmp.Diff(strings.Split(c.said, "\n"), strings.Split(h.out.String(), "\n")))
	}
	if *updateGuide {
		if err := os.WriteFile(guide, []byte(page), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
