package scenario

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
)

type unit struct {
	name   string
	factor float64
}

// sizeUnits and bandwidthUnits are the units that quantities are written in. More are read.
var (
	sizeUnits = []unit{
		{"Ki", 1 << 10}, {"Mi", 1 << 20}, {"Gi", 1 << 30}, {"kB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"B", 1},
	}
	bandwidthUnits = []unit{{"Kbps", 1e3}, {"Mbps", 1e6}, {"Gbps", 1e9}, {"MBps", 8e6}, {"GBps", 8e9}, {"bps", 1}}
)

// prefixes has the factors of decimal and binary prefixes, in lower case.
var prefixes = map[string]float64{
	"": 1, "k": 1e3, "m": 1e6, "g": 1e9, "t": 1e12, "ki": 1 << 10, "mi": 1 << 20, "gi": 1 << 30, "ti": 1 << 40,
}

var (
	sizeUnit      = regexp.MustCompile(`(?i)^([kmgt]i?)?(b|bytes?)?$`)
	bandwidthUnit = regexp.MustCompile(`(?i)^([kmgt]i?)?(b|bits?|bytes?)?(ps|/s|/sec)?$`)
)

// bytesPer returns how many bytes a unit of size has: Mi, MiB, M, MB and so on, in upper or lower case.
func bytesPer(unit string) (float64, error) {
	found := sizeUnit.FindStringSubmatch(unit)
	switch {
	case unit == "":
		return 0, errors.New("has no unit: write a size such as 30Mi, 500MB or 1.5G")
	case found == nil:
		return 0, errors.New("has an unknown unit: write a size such as 30Mi, 500MB or 1.5G")
	case unit == "m":
		return 0, errors.New("is ambiguous, because Kubernetes reads m as a thousandth: write M or Mi")
	}
	return prefixes[strings.ToLower(found[1])], nil
}

// bitsPer returns how many bits per second a unit of bandwidth has. A small b is a bit, and a capital B is a byte.
func bitsPer(unit string) (float64, error) {
	const examples = "write a bandwidth such as 10Gbps, 10Gbit/s or 1.25GB/s"
	found := bandwidthUnit.FindStringSubmatch(unit)
	switch {
	case unit == "":
		return 0, errors.New("has no unit: " + examples)
	case found == nil:
		return 0, errors.New("has an unknown unit: " + examples)
	}
	factor, what, per := prefixes[strings.ToLower(found[1])], found[2], found[3]
	switch word := strings.ToLower(what); {
	case strings.HasPrefix(word, "bit"): // a link of "10 Gbit" is always meant per second
		return factor, nil
	case what == "" || what == "B" && per != strings.ToLower(per): // as in 10G and 10GBPS
		return 0, errors.New("may mean bits or bytes: " + examples)
	case per == "":
		return 0, errors.New("is a size: " + examples)
	case what == "b":
		return factor, nil
	}
	return 8 * factor, nil
}

// parseUnits reads a number with a unit. Zero needs no unit.
func parseUnits(text string, factorOf func(unit string) (float64, error)) (int64, error) {
	if text == "0" {
		return 0, nil
	}
	number := strings.TrimRightFunc(text, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsSpace(r) || r == '/' })
	factor, err := factorOf(strings.Join(strings.Fields(text[len(number):]), ""))
	if err != nil {
		return 0, fmt.Errorf("%q %w", text, err)
	}
	n, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	whole := math.Round(n * factor)
	switch {
	case err != nil || !isDecimal(number, n):
		return 0, fmt.Errorf("%q is not a number", number)
	case n < 0:
		return 0, fmt.Errorf("%q is negative", number)
	case whole >= math.MaxInt64:
		return 0, fmt.Errorf("%q is too large", text)
	}
	return int64(whole), nil
}

// isDecimal reports whether a number that Go can parse is one that people write: neither NaN, Inf, 0x10 nor 1_000.
func isDecimal(text string, n float64) bool {
	return !math.IsNaN(n) && !math.IsInf(n, 0) && !strings.ContainsAny(text, "xX_")
}

// formatUnits writes a number in the unit that makes it shortest.
func formatUnits(n int64, units []unit) string {
	if n == 0 {
		return "0"
	}
	best := unit{factor: 0}
	for _, u := range units {
		if n%int64(u.factor) == 0 && u.factor > best.factor {
			best = u
		}
	}
	return strconv.FormatInt(n/int64(best.factor), 10) + best.name
}

var errMinutesOrMonths = errors.New("is ambiguous: write m for minutes, or days for months, such as 1m or 30d")

// onlyCapitalM matches a time whose only unit is M. In 1H30M the hours show that minutes are meant.
var onlyCapitalM = regexp.MustCompile(`^\s*[0-9.]*\s*M\s*$`)

// ratePeriod matches the time of a rate.
var ratePeriod = regexp.MustCompile(`(?i)(?:/|per)(.*)$`)

// checkRateMonth refuses a rate such as 100/M.
func checkRateMonth(text string) error {
	if found := ratePeriod.FindStringSubmatch(text); found != nil && onlyCapitalM.MatchString(found[1]) {
		return fmt.Errorf("%q %w", text, errMinutesOrMonths)
	}
	return nil
}

// durationPart matches a number with its unit, and the space after it.
var durationPart = regexp.MustCompile(`([0-9.]+)\s*([a-zµμ]+)\s*`)

// duration reads a Go duration in upper or lower case. It also knows days, weeks, spaces and words, as in "1 hour 30 min".
func duration(text string) (time.Duration, error) {
	if onlyCapitalM.MatchString(text) {
		return 0, fmt.Errorf("%q %w", text, errMinutesOrMonths)
	}
	return time.ParseDuration(durationPart.ReplaceAllStringFunc(strings.ToLower(strings.TrimSpace(text)), func(part string) string {
		found := durationPart.FindStringSubmatch(part)
		return goDuration(found[1], found[2])
	}))
}

// goDuration writes a number with a unit as package time reads it. An unknown unit stays, for that package to refuse.
func goDuration(number, unit string) string {
	hours := func(each float64) string {
		n, err := strconv.ParseFloat(number, 64)
		if err != nil {
			return number + unit
		}
		return strconv.FormatFloat(each*n, 'f', -1, 64) + "h"
	}
	switch unit {
	case "sec", "secs", "second", "seconds":
		return number + "s"
	case "min", "mins", "minute", "minutes":
		return number + "m"
	case "hr", "hrs", "hour", "hours":
		return number + "h"
	case "d", "day", "days":
		return hours(24)
	case "w", "week", "weeks":
		return hours(7 * 24)
	}
	return number + unit
}
