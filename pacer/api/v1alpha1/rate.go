package v1alpha1

import (
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
)

// writtenRate matches a rate with its time: 7/s, 600 per minute, 100/6h. The schema of the CRD takes only rates
// that match, and fewer words: a longer pattern costs an API server too much.
var writtenRate = regexp.MustCompile(`(?i)^ *([0-9]*[1-9][0-9]*([.][0-9]+)?|0?[.][0-9]*[1-9][0-9]*) *(/|per) *([1-9][0-9]{0,5})? *(s|sec|seconds?|m|min|minutes?|h|hours?|d|days?) *$`)

// PlainRate writes a rate as short as it can be: 600 per minute is 600/m. Any other text stays as it is.
func PlainRate(text string) string {
	found := writtenRate.FindStringSubmatch(text)
	if found == nil {
		return text
	}
	return found[1] + "/" + found[4] + strings.ToLower(found[5][:1])
}

// ParseRate reads how many pulls are allowed in a second: 10 and 0.5 are that many, 600/m is 10.
func ParseRate(text string) (resource.Quantity, error) {
	found := writtenRate.FindStringSubmatch(text)
	if found == nil {
		q, err := resource.ParseQuantity(strings.TrimSpace(text))
		if err != nil {
			err = fmt.Errorf("%q is not a rate: write a number of pulls and a period, such as 7/s, 600/m or 100/6h; 7 alone means 7/s", text)
		}
		return q, err
	}
	units, _ := strconv.ParseFloat(found[1], 64) // a number beyond all limits is infinite
	count, _ := strconv.Atoi(found[4])           // 0 if there is none
	seconds := map[string]float64{"s": 1, "m": 60, "h": 3600, "d": 86400}[strings.ToLower(found[5][:1])] * float64(max(count, 1))
	// Rounding down keeps the pace below what was written. A rate above zero stays above zero.
	nano := math.Floor(units/seconds*float64(time.Second) + 1e-6)
	return *resource.NewScaledQuantity(int64(min(max(nano, 1), 2*maxUnits*float64(time.Second))), resource.Nano), nil
}

// UnmarshalJSON reads a limit. Its rate may have a time, which a Quantity cannot have.
func (l *Limit) UnmarshalJSON(data []byte) error {
	type plain Limit
	in := struct {
		*plain `json:",inline"`

		Rate json.RawMessage `json:"rate"`
	}{plain: (*plain)(l)}
	if err := json.Unmarshal(data, &in); err != nil {
		return fmt.Errorf("reading a limit: %w", err)
	}
	if len(in.Rate) == 0 || string(in.Rate) == "null" {
		return nil
	}
	var text string
	if json.Unmarshal(in.Rate, &text) != nil {
		text = string(in.Rate) // a number
	}
	rate, err := ParseRate(text)
	l.Rate = &rate
	return err
}
