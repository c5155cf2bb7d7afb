package browser_test

import (
	"bytes"
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/plugin"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/test/browser"
)

// hostileName has HTML that the page must show as text.
const hostileName = `</title></h1><script>document.title='owned'</script><img src=x onerror="document.title='owned'">"'<b>`

func ptr(v float64) *float64 { return &v }

// result returns a made-up result: 300 pods with a limit of 100 an hour, with and without Pace.
func result(name string) report.Result {
	r := report.Result{Scenario: name, ScenarioSHA256: strings.Repeat("5c", 32), Version: "v0.0.0-test", Seed: 42, Replications: 1, HorizonSeconds: 86400, LogSHA256: strings.Repeat("7b", 32)}
	for i, policy := range []string{"none", name, "pace"} {
		raw := report.Raw{Pulls: 300, UnitsCharged: 300, Throttled: int64(8000 * (2 - i)), Events: 1000}
		curves := map[report.Kind][]report.Point{}
		for n := range 300 {
			readyAt := time.Duration(n/100)*time.Hour + time.Duration((n%100)*(5-i))*time.Second
			raw.Took, raw.ReadyAt, raw.LastPull = append(raw.Took, readyAt), append(raw.ReadyAt, readyAt), readyAt
			for kind, value := range map[report.Kind]float64{
				report.Remaining: float64(100 - n%100), report.Ready: float64(n), report.Throttled: float64(n * 27 * (2 - i)), report.InFlight: float64(n % 30),
			} {
				curves[kind] = append(curves[kind], report.Point{Seconds: readyAt.Seconds(), Value: value})
			}
		}
		p := report.NewPolicy(policy, raw, report.Bound{Seconds: ptr(7200), WithReserveSeconds: ptr(10800), LimitedBy: "registries[hub].limiters[0]"})
		p.Alone = i == 0
		p.Paced = i == 2
		p.ThrottledAttempts = raw.Throttled / 5
		for _, kind := range []report.Kind{report.Remaining, report.Ready, report.Throttled, report.InFlight} {
			s := report.Series{Kind: kind, Points: curves[kind]}
			if kind == report.Remaining {
				s.Name = "registries[hub].limiters[0]"
			}
			p.Series = append(p.Series, s)
		}
		r.Policies = append(r.Policies, p)
	}
	r.Goals = []report.Goal{{Policy: "pace", Metric: "throttled", Op: "==", Actual: ptr(0), Met: true}, {Policy: name, Metric: "throttled", Op: "==", Actual: ptr(8000), MissedIn: 1}}
	r.Assumptions = []report.Assumption{
		{Weight: report.NotCounted, Message: "A chart is not counted.", Objects: []string{name}, Action: "Render it.", Command: "helm template " + strings.Repeat("long", 40)},
		{Weight: report.Assumed, Message: "Each image has 100 MB."},
	}
	quota := report.Quota{Registry: name, Unit: "pull", Needed: 300, Total: 300, Allowed: 100, WindowSeconds: 3600, Allowance: "100 an hour", Curve: "registries[hub].limiters[0]"}
	r.Verdict = r.Judge(r.Policies[0], []report.Quota{quota}, nil)
	return r
}

// open writes the page about a result to a file and opens it.
func open(t *testing.T, ctx context.Context, b *browser.Browser, r report.Result) *browser.Page {
	t.Helper()
	var page bytes.Buffer
	noError(t, report.HTML(&page, r))
	file := filepath.Join(t.TempDir(), "report.html")
	noError(t, os.WriteFile(file, page.Bytes(), 0o644))
	p, err := b.Open(ctx, (&url.URL{Scheme: "file", Path: file}).String())
	noError(t, err)
	return p
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func start(t *testing.T) (context.Context, *browser.Browser) {
	t.Helper()
	program := browser.Require(t)
	b, err := browser.Start(program, t.TempDir())
	noError(t, err)
	t.Cleanup(func() {
		if err := b.Close(); err != nil {
			t.Errorf("the browser ended with %v", err)
		}
	})
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	return ctx, b
}

// shownPage is what the browser shows.
type shownPage struct {
	Title, Heading, Verdict string
	Headline                string
	// OpenPlots counts the pictures that are shown before anything is unfolded.
	OpenPlots       int
	Answer, Bars    []string
	Policies        []string
	Goals           []string
	Plots           []plot
	Overflow        float64
	Scripts, Images int
	Background      string
	// Text and Curves are their lowest contrast with the background.
	Text, Curves float64
}

// plot is one picture, in pixels of the screen.
type plot struct {
	Title string
	// Lines has the number of points of each curve, Wide the part of the axis that each curve spans. Outside counts
	// points outside of the axes.
	Lines   []int
	Wide    []float64
	Outside int
	Colors  int
	Bounds  []string
	Width   float64
	Height  float64
	Ticks   int
}

const inspection = `(() => {
  const open = [...document.querySelectorAll('figure')].filter(f => f.checkVisibility()).length;
  const folded = [...document.querySelectorAll('details')];
  folded.forEach(d => d.open = true);
  const text = s => [...document.querySelectorAll(s)].map(e => e.innerText.trim());
  const luminance = c => { const [r, g, b] = c.match(/[0-9.]+/g).slice(0, 3).map(v => v / 255).map(v => v <= .03928 ? v / 12.92 : ((v + .055) / 1.055) ** 2.4); return .2126 * r + .7152 * g + .0722 * b; };
  const contrast = (a, b) => { const [h, l] = [luminance(a), luminance(b)].sort((x, y) => y - x); return (h + .05) / (l + .05); };
  const back = getComputedStyle(document.body).backgroundColor;
  const card = getComputedStyle(document.querySelector('figure')).backgroundColor;
  const plots = [...document.querySelectorAll('figure')].map(f => {
    const svg = f.querySelector('svg.plot'), frame = svg.getBoundingClientRect();
    const axis = svg.querySelector('line.axis:not(.tick)').getBoundingClientRect();
    const grid = [...svg.querySelectorAll('line.grid')].map(l => l.getBoundingClientRect());
    const top = Math.min(...grid.map(g => g.top)), bottom = Math.max(...grid.map(g => g.top));
    const lines = [...svg.querySelectorAll('polyline')];
    const at = l => [...l.points].map(p => p.matrixTransform(l.getScreenCTM()));
    return {
      Title: f.querySelector('h3').innerText, Lines: lines.map(l => l.points.length),
      Wide: lines.map(l => l.getBoundingClientRect().width / axis.width),
      Outside: lines.flatMap(at).filter(p => p.x < axis.left - 1 || p.x > axis.right + 1 || p.y < top - 1 || p.y > bottom + 1).length,
      Colors: new Set(lines.map(l => getComputedStyle(l).stroke)).size,
      Bounds: [...svg.querySelectorAll('text.mark')].map(e => e.textContent), Width: frame.width, Height: frame.height,
      Ticks: svg.querySelectorAll(':scope > text:not(.mark)').length,
    };
  });
  const seen = {
    OpenPlots: open, Headline: text('.headline').join(), Answer: text('.summary .answer'), Bars: text('.bars span:nth-of-type(even)'),
    Title: document.title, Heading: document.querySelector('h1').innerText, Verdict: document.querySelector('.verdict').innerText,
    Policies: text('#policies tbody tr td:first-child'), Goals: text('#goals tbody tr td:last-child'), Plots: plots,
    Overflow: document.documentElement.scrollWidth - document.documentElement.clientWidth,
    Scripts: document.scripts.length, Images: document.images.length, Background: back,
    Text: Math.min(...[...document.querySelectorAll('h1, h2, td, th, .facts span, .verdict, small, dt')].map(e => contrast(getComputedStyle(e).color, back)),
      ...[...document.querySelectorAll('figcaption span, svg text, .summary dt, .summary small')].map(e => contrast(e.matches('text') ? getComputedStyle(e).fill : getComputedStyle(e).color, card))),
    Curves: Math.min(...[...document.querySelectorAll('svg.plot polyline')].map(e => contrast(getComputedStyle(e).stroke, card))),
  };
  folded.forEach(d => d.open = false);
  return seen;
})()`

// TestReportInABrowser checks that the page has the right text, that curves are inside their axes, that it is readable
// in light and dark and on a narrow screen, and that it loads and runs nothing.
func TestReportInABrowser(t *testing.T) {
	t.Parallel()
	ctx, b := start(t)
	page := open(t, ctx, b, result("black-friday"))
	backgrounds := map[string]bool{}
	for _, scheme := range []string{"light", "dark"} {
		for _, width := range []int{1280, 420} {
			t.Run(fmt.Sprint(scheme, width), func(t *testing.T) {
				noError(t, page.Show(ctx, width, scheme))
				var s shownPage
				noError(t, page.Evaluate(ctx, inspection, &s))
				backgrounds[s.Background] = true
				wantSeen(t, s, "black-friday")
				if s.Overflow > 0 {
					t.Errorf("the page is %.0f px wider than its window", s.Overflow)
				}
				// WCAG 2, level AA, wants a contrast of 4.5 for text and 3 for graphics.
				if s.Text < 4.5 || s.Curves < 3 {
					t.Errorf("the least contrast is %.1f of text and %.1f of curves, want 4.5 and 3", s.Text, s.Curves)
				}
			})
		}
	}
	var shown []string
	noError(t, page.Point(ctx, "figure .at:nth-of-type(12) rect"))
	noError(t, page.Evaluate(ctx, `[...document.querySelectorAll(".at text")].filter(e => getComputedStyle(e).visibility == "visible").map(e => e.textContent)`, &shown))
	// The axis is 3 % longer than the bound of 3 hours and has 48 parts. The pointer is in the middle of the twelfth,
	// at 44 minutes. The first 100 of 300 pods are ready then.
	if diff := cmp.Diff([]string{"44m25sno change: 99policy black-friday: 99Pace: 99"}, shown); diff != "" {
		t.Errorf("under the pointer (-want +seen)\n%s", diff)
	}
	if len(backgrounds) != 2 {
		t.Errorf("backgrounds are %v, want one for light and one for dark", backgrounds)
	}
	if got := page.Complaints(); len(got) > 0 {
		t.Errorf("the console says %q", got)
	}
	if got := page.Requests(); len(got) > 0 {
		t.Errorf("the page asked for %q", got)
	}
}

func wantSeen(t *testing.T, s shownPage, name string) {
	t.Helper()
	if s.Heading != name || !strings.Contains(s.Title, name) || s.Verdict != "1 of 2 goals missed" {
		t.Errorf("heading %q, title %q, verdict %q", s.Heading, s.Title, s.Verdict)
	}
	if diff := cmp.Diff([]string{"no change", "policy " + name, "Pace"}, s.Policies); diff != "" {
		t.Errorf("policies (-want +seen)\n%s", diff)
	}
	if want := "Pods would wait: 300 pulls are needed, and " + name + " allows 100 an hour."; s.Headline != want || s.OpenPlots != 2 {
		t.Errorf("the headline is %q, and %d pictures are open; want %q and 2", s.Headline, s.OpenPlots, want)
	}
	if len(s.Answer) != 1 || !strings.Contains(s.Answer[0], "The longest wait of a pod is 2 hours") || len(s.Bars) != 3 {
		t.Errorf("the page begins with %q and compares %q", s.Answer, s.Bars)
	}
	if diff := cmp.Diff([]string{"met: 0", "MISSED: 8,000"}, s.Goals); diff != "" {
		t.Errorf("goals (-want +seen)\n%s", diff)
	}
	var titles []string
	for _, p := range s.Plots {
		titles = append(titles, p.Title)
		if p.Outside > 0 || len(p.Lines) != 3 || p.Colors != 3 {
			t.Errorf("%s: %d points outside of the axes, %d curves in %d colours, want 0, 3 and 3", p.Title, p.Outside, len(p.Lines), p.Colors)
		}
		for i, n := range p.Lines {
			// The runs end after little more than two hours, the axis after three.
			if n < 10 || p.Wide[i] < 0.6 || p.Wide[i] > 0.72 {
				t.Errorf("%s: curve %d has %d points over %.2f of the axis, want it to end with its run", p.Title, i, n, p.Wide[i])
			}
		}
		if p.Width < 300 || p.Height < 50 || p.Ticks < 6 {
			t.Errorf("%s is %.0f by %.0f px with %d numbers at its axes", p.Title, p.Width, p.Height, p.Ticks)
		}
		if diff := cmp.Diff([]string{"no change: not before 2h00m", "with reserve 3h00m"}, p.Bounds); diff != "" {
			t.Errorf("%s: bounds (-want +seen)\n%s", p.Title, diff)
		}
	}
	want := []string{"New pods ready, with DaemonSets", "Remaining quota: registries[hub].limiters[0]", "Throttled pulls so far", "Pulls in flight"}
	if diff := cmp.Diff(want, titles); diff != "" {
		t.Errorf("pictures (-want +seen)\n%s", diff)
	}
	if s.Scripts > 0 || s.Images > 0 {
		t.Errorf("%d scripts and %d images, want none", s.Scripts, s.Images)
	}
}

// HTML and scripts in names are shown as text. They neither run nor load anything.
func TestReportOfAHostileScenario(t *testing.T) {
	t.Parallel()
	ctx, b := start(t)
	page := open(t, ctx, b, result(hostileName))
	var s shownPage
	noError(t, page.Evaluate(ctx, inspection, &s))
	wantSeen(t, s, hostileName)
	if got := append(page.Complaints(), page.Requests()...); len(got) > 0 {
		t.Errorf("the page said or asked for %q", got)
	}
}

// TestReportOfARun checks the page that the command writes for a built-in scenario.
func TestReportOfARun(t *testing.T) {
	t.Parallel()
	ctx, b := start(t)
	file := filepath.Join(t.TempDir(), "report.html")
	var out bytes.Buffer
	env := plugin.System()
	env.Args, env.Out, env.Err = []string{"kubectl-pace", "simulate", "registry-throttles", "--html", file}, &out, &out
	if code := plugin.Main(ctx, env); code != plugin.ExitOK {
		t.Fatalf("exit %d:\n%s", code, out.String())
	}
	page, err := b.Open(ctx, (&url.URL{Scheme: "file", Path: file}).String())
	noError(t, err)
	var s shownPage
	noError(t, page.Evaluate(ctx, inspection, &s))
	if s.Heading != "registry-throttles" || !strings.HasPrefix(s.Verdict, "All ") || len(s.Policies) != 3 || len(s.Plots) != 5 {
		t.Errorf("heading %q, verdict %q, policies %q, %d pictures", s.Heading, s.Verdict, s.Policies, len(s.Plots))
	}
	for _, p := range s.Plots {
		if p.Outside > 0 || len(p.Lines) != 4 || len(p.Bounds) == 0 { // the three policies and the best remedy
			t.Errorf("%s: %d points outside of the axes, %d curves, bounds %q", p.Title, p.Outside, len(p.Lines), p.Bounds)
		}
		if slices.Max(p.Wide) < 0.95 {
			t.Errorf("%s: the longest curve spans %.2f of the axis", p.Title, slices.Max(p.Wide))
		}
	}
	if got := append(page.Complaints(), page.Requests()...); len(got) > 0 {
		t.Errorf("the page said or asked for %q", got)
	}
}

// If Complaints and Requests missed what a page does, the tests above would always pass. So this page logs, throws and
// loads.
func TestBrowserHearsOfHarm(t *testing.T) {
	t.Parallel()
	ctx, b := start(t)
	file := filepath.Join(t.TempDir(), "bad.html")
	noError(t, os.WriteFile(file, []byte(`<title>x</title><script>console.error("heard"); throw new Error("thrown")</script><img src="missing.png">`), 0o644))
	page, err := b.Open(ctx, (&url.URL{Scheme: "file", Path: file}).String())
	noError(t, err)
	all := strings.Join(page.Complaints(), "\n")
	if !strings.Contains(all, "heard") || !strings.Contains(all, "thrown") || !strings.Contains(strings.Join(page.Requests(), "\n"), "missing.png") {
		t.Errorf("the browser was not heard: %s, %q", all, page.Requests())
	}
}
