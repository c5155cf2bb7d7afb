package quota

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Headers may be hostile, so all that is taken from them is bounded.
const (
	maxUnits  = 1_000_000_000_000    // any count
	maxSource = 128                  // bytes of the identity
	maxItems  = 32                   // members of a list
	maxSpan   = 400 * 24 * time.Hour // any span of time
	maxBody   = 16 << 10             // bytes of an answer that are searched for a delay
)

// Header is what a registry said about its limit in one answer. Absent fields are zero; HasLimit and HasRemaining
// tell which counts were there.
type Header struct {
	Limit        core.Units    `json:"limit,omitempty"`
	HasLimit     bool          `json:"hasLimit,omitempty"`
	Remaining    core.Units    `json:"remaining,omitempty"` // negative if the account is overdrawn
	HasRemaining bool          `json:"hasRemaining,omitempty"`
	Window       time.Duration `json:"window,omitempty"`
	// Source is the identity that the registry saw: an address, a prefix or an account name.
	Source string `json:"source,omitempty"`
	// Reset is how long it takes until the limit is whole again.
	Reset time.Duration `json:"reset,omitempty"`
	// RetryAfter is how long the registry asks us to stay away.
	RetryAfter time.Duration `json:"retryAfter,omitempty"`
}

// Empty reports whether the registry says that nothing is left.
func (h Header) Empty() bool { return h.HasRemaining && h.Remaining <= 0 }

// ParseHeader reads what a registry says about its limit. It knows all dialects in use: Docker Hub's, the IETF drafts
// 00 to 11, Unix times and dates. get returns the value of a header by its canonical name, or "", as http.Header.Get
// does; several values of one name are joined by ", ". It never fails: malformed fields count as absent.
//
// If several fields state a limit, the first complete one counts, in the order RateLimit, RateLimit-Limit,
// X-RateLimit-Limit. If one field states several limits, the one counts that has the smallest part remaining, because
// it will refuse first.
func ParseHeader(get func(name string) string, now time.Time) Header {
	policies := readPolicies(get("Ratelimit-Policy"))
	h := choose(
		readStructured(get("Ratelimit"), policies, now),
		readTriple(get, "Ratelimit", policies, now),
		readTriple(get, "X-Ratelimit", policies, now),
		readPerSecond(get("X-Ms-Ratelimit-Remaining-Calls-Per-Second")),
	)
	if h.Reset == 0 {
		h.Reset = timeUntil(get("Ratelimit-Resettime"), now)
	}
	h.Source = cleanSource(get("Docker-Ratelimit-Source"))
	h.RetryAfter = timeUntil(get("Retry-After"), now)
	return h
}

// choose returns the first complete header, or else the first that says anything. It adds the window and the reset
// that other headers state for the same limit.
func choose(candidates ...Header) Header {
	i := slices.IndexFunc(candidates, func(h Header) bool { return h.HasLimit && h.HasRemaining })
	if i < 0 {
		i = max(0, slices.IndexFunc(candidates, func(h Header) bool { return h != Header{} }))
	}
	best := candidates[i]
	for _, h := range candidates {
		if h.HasLimit && best.HasLimit && h.Limit == best.Limit {
			best.Window, best.Reset = cmp.Or(best.Window, h.Window), cmp.Or(best.Reset, h.Reset)
		}
	}
	return best
}

// policy is a limit as RateLimit-Policy states it.
type policy struct {
	name        string
	limit       core.Units
	window      time.Duration
	notRequests bool // it counts something else, such as bytes
}

// readPolicies reads `100;w=60` (drafts 04 to 07) and `"default";q=100;w=60` (since draft 08).
func readPolicies(field string) []policy {
	var policies []policy
	for _, member := range readList(field) {
		p := policy{window: member.window()}
		n, ok := number(member.value)
		if !ok {
			p.name = member.value
			n, ok = number(member.params["q"])
			unit := strings.Trim(member.params["qu"], `"`)
			p.notRequests = unit != "" && unit != "requests"
		}
		if ok && n >= 0 {
			p.limit = clampUnits(n)
			policies = append(policies, p)
		}
	}
	return policies
}

// windowOf returns the longest window of the policies with this limit: if the counts are equal, the longer window
// refuses first. Zero: no policy has this limit.
func windowOf(policies []policy, limit core.Units) time.Duration {
	var window time.Duration
	for _, p := range policies {
		if p.limit == limit && !p.notRequests {
			window = max(window, p.window)
		}
	}
	return window
}

// readStructured reads the field RateLimit: a dictionary in draft 07, and since draft 08 the states of named
// policies.
func readStructured(field string, policies []policy, now time.Time) Header {
	members, entries := readList(field), map[string]string{}
	for _, member := range members {
		if key, value, isEntry := strings.Cut(member.value, "="); isEntry && !strings.HasPrefix(key, `"`) {
			entries["-"+strings.ToLower(strings.TrimSpace(key))] = value
		}
	}
	if len(entries) > 0 { // `limit=100, remaining=50, reset=5`
		return readTriple(func(name string) string { return entries[strings.ToLower(name)] }, "", policies, now)
	}
	var best Header
	for _, member := range members {
		if h := readState(member, policies); refusesBefore(h, best) {
			best = h
		}
	}
	return best
}

// readState reads `"default";r=50;t=30`, and the policy with the same name.
func readState(state listMember, policies []policy) Header {
	remaining, ok := number(state.params["r"])
	if !ok {
		return Header{}
	}
	t, _ := number(state.params["t"])
	h := Header{Remaining: clampUnits(remaining), HasRemaining: true, Reset: seconds(t)}
	if i := slices.IndexFunc(policies, func(p policy) bool { return p.name == state.value }); i >= 0 {
		if policies[i].notRequests {
			return Header{}
		}
		h.Limit, h.HasLimit, h.Window = policies[i].limit, true, policies[i].window
	}
	return h
}

// refusesBefore reports whether the limit a will refuse before b does: a complete one counts before one without a
// limit, then the smallest part remaining, then the longer window.
func refusesBefore(a, b Header) bool {
	switch {
	case !a.HasRemaining:
		return false
	case !b.HasRemaining:
		return true
	case a.HasLimit != b.HasLimit:
		return a.HasLimit
	case partRemaining(a) == partRemaining(b):
		return a.Window > b.Window
	}
	return partRemaining(a) < partRemaining(b)
}

func partRemaining(h Header) float64 { return float64(h.Remaining) / float64(max(h.Limit, 1)) }

// readTriple reads PREFIX-Limit, PREFIX-Remaining and PREFIX-Reset.
func readTriple(get func(string) string, prefix string, policies []policy, now time.Time) Header {
	limits, remainders := readCounts(get(prefix+"-Limit"), 0), readCounts(get(prefix+"-Remaining"), math.MinInt64)
	h := pairByWindow(limits, remainders)
	if !h.HasRemaining {
		h = pairFirst(limits, remainders)
	}
	if h.HasLimit && h.Window == 0 {
		h.Window = max(windowOf(limits, h.Limit), windowOf(policies, h.Limit))
	}
	if h.HasLimit || h.HasRemaining {
		h.Reset = timeUntil(get(prefix+"-Reset"), now)
	}
	return h
}

// readCounts reads `100, 100;w=10` as policies without a name. Counts below the minimum are left out.
func readCounts(field string, minimum int64) []policy {
	var counts []policy
	for _, member := range readList(field) {
		if n, ok := number(member.value); ok && n >= minimum {
			counts = append(counts, policy{limit: clampUnits(n), window: member.window()})
		}
	}
	return counts
}

// pairByWindow pairs limits and remainders that state the same window.
func pairByWindow(limits, remainders []policy) Header {
	var best Header
	for _, r := range remainders {
		for _, l := range limits {
			h := Header{Limit: l.limit, HasLimit: true, Remaining: r.limit, HasRemaining: true, Window: l.window}
			if sameWindow := r.window != 0 && r.window == l.window; sameWindow && refusesBefore(h, best) {
				best = h
			}
		}
	}
	return best
}

// pairFirst pairs the first remainder with the limit that has no window, or else with the first limit that is large
// enough.
func pairFirst(limits, remainders []policy) Header {
	var h Header
	if len(remainders) > 0 {
		h.Remaining, h.HasRemaining, h.Window = remainders[0].limit, true, remainders[0].window
	}
	if len(limits) == 0 {
		return h
	}
	chosen := slices.IndexFunc(limits, func(l policy) bool { return l.window == 0 })
	if chosen < 0 {
		chosen = max(0, slices.IndexFunc(limits, func(l policy) bool { return l.limit >= h.Remaining }))
	}
	h.Limit, h.HasLimit, h.Window = limits[chosen].limit, true, cmp.Or(limits[chosen].window, h.Window)
	return h
}

// readPerSecond reads what Azure's registry says: the calls left in this second, with a fraction, and no limit.
func readPerSecond(field string) Header {
	if n, ok := number(field); ok {
		return Header{Remaining: clampUnits(n), HasRemaining: true, Window: time.Second}
	}
	return Header{}
}

func clampUnits(n int64) core.Units { return core.Units(min(max(n, -maxUnits), maxUnits)) }

// cleanSource makes an identity safe to print: printable ASCII of bounded length.
func cleanSource(field string) string {
	first, _, _ := strings.Cut(field, ",")
	kept := strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' {
			return -1
		}
		return r
	}, first[:min(len(first), 4*maxSource)])
	kept = strings.TrimSpace(kept)
	return strings.TrimSpace(kept[:min(len(kept), maxSource)])
}

var retryAfter = regexp.MustCompile(`(?i)retry-after:[ \t]*([^ \t\r\n,;"'<}]*)`)

// RetryAfterFromBody finds the delay that GitHub's registry states only in the body of a 429, as a Go duration:
// `retry-after: 880.092µs, allowed: 44000/minute`. Zero: there is none.
func RetryAfterFromBody(body string) time.Duration {
	for _, match := range retryAfter.FindAllStringSubmatch(body[:min(len(body), maxBody)], -1) {
		if d, err := time.ParseDuration(match[1]); err == nil {
			return clampSpan(d)
		}
		if n, ok := number(match[1]); ok {
			return seconds(n)
		}
	}
	return 0
}

// listMember is one member of a list header: a value and its parameters, as in `"default";q=100;w=60` or
// `100;w=21600`.
type listMember struct {
	value  string
	params map[string]string
}

// readList reads a list header. If a quote never closes, the whole field is malformed: nobody knows what belongs
// together.
func readList(field string) []listMember {
	parts, ok := splitOutsideQuotes(field, ',')
	if !ok {
		return nil
	}
	var members []listMember
	for _, part := range parts {
		valueAndParams, _ := splitOutsideQuotes(part, ';')
		member := listMember{strings.TrimSpace(valueAndParams[0]), map[string]string{}}
		if member.value == "" {
			continue
		}
		for _, param := range valueAndParams[1:] {
			key, value, _ := strings.Cut(param, "=")
			if key = strings.ToLower(strings.TrimSpace(key)); member.params[key] == "" { // the first counts
				member.params[key] = strings.TrimSpace(value)
			}
		}
		members = append(members, member)
	}
	return members[:min(len(members), maxItems)]
}

// splitOutsideQuotes splits at a separator that is not within double quotes. It returns false if a quote never
// closes.
func splitOutsideQuotes(s string, separator byte) (parts []string, closed bool) {
	quoted, start := false, 0
	for i := 0; i < len(s); i++ {
		switch {
		case quoted && s[i] == '\\':
			i++
		case s[i] == '"':
			quoted = !quoted
		case s[i] == separator && !quoted:
			parts = append(parts, s[start:i])
			start = i + 1
		}
	}
	return append(parts, s[start:]), !quoted
}

func (m listMember) window() time.Duration {
	w, _ := number(m.params["w"])
	return seconds(w)
}

// number reads a decimal number and rounds it down. It returns false for anything else, and for what does not fit
// into 64 bits.
func number(s string) (int64, bool) {
	s = strings.TrimSpace(s)
	if n, err := strconv.ParseInt(s, 10, 64); err == nil {
		return n, true
	}
	// Only fractions are left to read. ParseFloat also knows hexadecimal numbers, exponents, Inf and NaN, which no
	// registry sends.
	if strings.Trim(s, "+-.0123456789") != "" {
		return 0, false
	}
	f, err := strconv.ParseFloat(s, 64)
	if err != nil || math.Abs(f) >= 1<<62 {
		return 0, false
	}
	return int64(math.Floor(f)), true
}

func seconds(n int64) time.Duration {
	return time.Duration(min(max(n, 0), int64(maxSpan/time.Second))) * time.Second
}

func clampSpan(d time.Duration) time.Duration { return min(max(d, 0), maxSpan) }

// firstUnixTime is where numbers stop being seconds from now (32 years) and start being Unix times (the year 2001).
const firstUnixTime = 1_000_000_000

// timeUntil reads a point in time and returns how far it is from now. It may be given in seconds from now, as a Unix
// time, or as an HTTP date (RFC 9110, section 5.6.7). Zero: it has passed, or is malformed.
func timeUntil(field string, now time.Time) time.Duration {
	field = strings.TrimSpace(field)
	for _, layout := range []string{"Mon, 02 Jan 2006 15:04:05 GMT", "Monday, 02-Jan-06 15:04:05 GMT", time.ANSIC} {
		if date, err := time.Parse(layout, field); err == nil {
			return clampSpan(date.Sub(now))
		}
	}
	first, _, _ := strings.Cut(field, ",")
	switch n, _ := number(first); {
	case n < firstUnixTime:
		return seconds(n)
	case n > now.Unix()+int64(maxSpan/time.Second):
		return maxSpan
	default:
		return clampSpan(time.Unix(n, 0).Sub(now))
	}
}
