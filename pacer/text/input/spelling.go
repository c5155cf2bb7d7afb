package input

import "strings"

// MostEdits is the distance up to which a word counts as a misspelling: two letters that have changed places.
const MostEdits = 2

// Closest returns the candidate of which a name is most likely a misspelling, or "". Letter case and separators do not count.
func Closest(name string, candidates []string) (best string) {
	typed := strings.ToLower(strings.ReplaceAll(strings.ReplaceAll(name, "_", ""), "-", ""))
	fewest := MostEdits + 1
	for _, candidate := range candidates {
		if max(len(typed)-len(candidate), len(candidate)-len(typed)) >= fewest {
			continue
		}
		if edits := EditDistance(typed, strings.ToLower(candidate)); edits < fewest {
			best = candidate
			fewest = edits
		}
	}
	return best
}

// Misspelled is Closest for candidates of any length. It needs most letters to match, because any two short words are
// within MostEdits of each other.
func Misspelled(name string, candidates []string) string {
	meant := Closest(name, candidates)
	if 2*EditDistance(strings.ToLower(name), strings.ToLower(meant)) >= len(name) {
		return ""
	}
	return meant
}

// MissingPunctuation says how to correct a text that was meant as "name: value" or "- item", but that YAML reads as one
// word. It is empty if the text does not begin with one of the names.
func MissingPunctuation(text string, names []string) string {
	for _, name := range names {
		rest, found := strings.CutPrefix(strings.TrimPrefix(text, "-"), name)
		switch {
		case !found:
		case rest != "" && !strings.ContainsAny(rest[:1], ": ="):
		case strings.HasPrefix(text, "-"):
			return "put a space after the dash"
		case strings.HasPrefix(rest, ":"):
			return "put a space after the colon"
		default:
			return "put a colon after " + name
		}
	}
	return ""
}

// EditDistance returns how many bytes must be inserted, deleted or replaced to turn a into b.
func EditDistance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			replace := diagonal
			if a[i] != b[j] {
				replace++
			}
			diagonal = row[j+1]
			row[j+1] = min(replace, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
