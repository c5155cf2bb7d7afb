package scenario

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
)

// Size is a number of bytes.
type Size int64

// Bandwidth is a number of bits per second; 0 is unlimited.
type Bandwidth int64

// BytesPerSecond returns the bandwidth in bytes, or 0 if it is unlimited.
func (b Bandwidth) BytesPerSecond() float64 { return float64(b) / 8 }

// Rate is Units every Every; no units are unlimited.
type Rate struct {
	Units int64
	Every time.Duration
}

// Class is a class of demand by its name.
type Class string

// Core returns the class as the engine knows it. An unknown class is a rollout.
func (c Class) Core() core.Class { return v1alpha1.Class(c).Core() }

// Names is a list of names; a single one may stand for itself.
type Names []string

// Value is what a goal compares with.
type Value struct {
	// Number, of seconds where it was written as a duration.
	Number float64
	// Duration says that it was.
	Duration bool
}

// Portion is a number of pods or a percentage of replicas.
type Portion struct {
	Number  int
	Percent bool
}

// Of returns the portion of a number of replicas, rounded down.
func (p Portion) Of(replicas int) int { return p.share(replicas, 0) }

// OfUp returns the portion of a number of replicas, rounded up.
func (p Portion) OfUp(replicas int) int { return p.share(replicas, 99) }

func (p Portion) share(replicas, roundUp int) int {
	if !p.Percent {
		return p.Number
	}
	return (replicas*p.Number + roundUp) / 100
}

// Distribution is the probability distribution of a duration. Set one of its fields. Without any, the duration is
// always zero.
type Distribution struct {
	// Constant is a fixed duration.
	Constant *time.Duration `json:"constant,omitempty" want:"0..24h"`
	// LogNormal samples the duration from a log-normal distribution.
	LogNormal *LogNormal `json:"lognormal,omitempty"`
	// Uniform samples the duration uniformly between min and max.
	Uniform *Uniform `json:"uniform,omitempty"`
	// Exponential samples the duration from an exponential distribution with the given mean.
	Exponential *Exponential `json:"exponential,omitempty"`
}

// What a Distribution is given by.
type (
	LogNormal struct {
		// P50 is the median.
		P50 time.Duration `json:"p50" want:"1ns..24h"`
		// P99 is the 99th percentile.
		P99 time.Duration `json:"p99" want:"1ns..24h"`
	}
	Uniform struct {
		// Min is the shortest duration.
		Min time.Duration `json:"min" want:"0..24h"`
		// Max is the longest duration.
		Max time.Duration `json:"max" want:"0..24h"`
	}
	Exponential struct {
		// Mean is the average duration.
		Mean time.Duration `json:"mean" want:"0..24h"`
	}
)

// Quantities are written like they are read, in the largest unit that is exact.

// UnmarshalText reads a size such as 30Mi.
func (s *Size) UnmarshalText(text []byte) error {
	n, err := parseUnits(string(text), bytesPer)
	*s = Size(n)
	return err
}

func (s Size) MarshalText() ([]byte, error) { return []byte(formatUnits(int64(s), sizeUnits)), nil }

// UnmarshalText reads a bandwidth such as 12.5Gbps.
func (b *Bandwidth) UnmarshalText(text []byte) error {
	n, err := parseUnits(string(text), bitsPer)
	if *b = Bandwidth(n); err == nil && *b > maxBandwidth {
		return errors.New("is an impossibly high bandwidth")
	}
	return err
}

func (b Bandwidth) MarshalText() ([]byte, error) {
	return []byte(formatUnits(int64(b), bandwidthUnits)), nil
}

// UnmarshalText reads a rate such as 10/s, 600/m or 100/6h; 7 alone is 7/s.
func (r *Rate) UnmarshalText(text []byte) error {
	if err := checkRateMonth(string(text)); err != nil {
		return err
	}
	written := v1alpha1.PlainRate(string(text))
	if written == "0" {
		return nil
	}
	number, per, found := strings.Cut(written, "/")
	if !found {
		per = "s"
	}
	every, err := duration(per)
	if err != nil {
		every, err = duration("1" + per)
	}
	if err != nil || every <= 0 {
		return fmt.Errorf("%q is not a duration above zero: write a rate such as 7/s, 600/m or 100/6h", per)
	}
	whole, fraction, _ := strings.Cut(number, ".")
	fraction = strings.TrimRight(fraction, "0")
	units, err := strconv.ParseInt(whole+fraction, 10, 64)
	tooLong, signed := len(whole) > 9 || len(fraction) > 9, units < 0 || strings.HasPrefix(whole, "+")
	if err != nil || tooLong || signed {
		return fmt.Errorf("%q is not a number from 0 to 999999999", number)
	}
	for range fraction {
		if every > math.MaxInt64/10 {
			return fmt.Errorf("%q is too slow a rate", written)
		}
		every *= 10
	}
	*r = Rate{Units: units, Every: every}
	return nil
}

func (r Rate) MarshalText() ([]byte, error) {
	if r.Units == 0 {
		return []byte("0"), nil
	}
	every := r.Every.String()
	if r.Every == time.Second {
		every = "s"
	}
	return fmt.Appendf(nil, "%d/%s", r.Units, every), nil
}

// UnmarshalText reads a class by name.
func (c *Class) UnmarshalText(text []byte) error {
	*c = Class(text)
	_, err := core.ParseClass(string(text))
	return err
}

// UnmarshalText reads a number such as 3 or a percentage such as 25%.
func (p *Portion) UnmarshalText(text []byte) error {
	digits, percent := strings.CutSuffix(string(text), "%")
	n, err := strconv.ParseInt(strings.TrimSpace(digits), 10, 32)
	tooMuch := percent && n > 10_000 // a Deployment may surge by several times its replicas
	if err != nil || n < 0 {
		return fmt.Errorf("is %q, want a whole number of at least 0, or a whole percentage such as 25%%", text)
	}
	if tooMuch {
		return fmt.Errorf("is %q, want at most 10000%%", text)
	}
	*p = Portion{Number: int(n), Percent: percent}
	return nil
}

func (p Portion) MarshalText() ([]byte, error) {
	text := strconv.Itoa(p.Number)
	if p.Percent {
		text += "%"
	}
	return []byte(text), nil
}

// UnmarshalText reads a number or a duration, which stands for its seconds.
func (v *Value) UnmarshalText(text []byte) error {
	if n, err := strconv.ParseFloat(string(text), 64); err == nil && !math.IsNaN(n) && !math.IsInf(n, 0) {
		*v = Value{Number: n}
		return nil
	}
	d, err := duration(string(text))
	if errors.Is(err, errMinutesOrMonths) {
		return err
	}
	if err != nil {
		return fmt.Errorf("%q is neither a number nor a duration such as 25m%s", text, fractionHint(string(text)))
	}
	*v = Value{Number: d.Seconds(), Duration: true}
	return nil
}

func (v Value) MarshalText() ([]byte, error) {
	text := strconv.FormatFloat(v.Number, 'f', -1, 64)
	if v.Duration {
		text += "s"
	}
	return []byte(text), nil
}
