package kernel

import (
	"math"
	"math/rand/v2"
	"time"
)

// Delay is a distribution of durations. The zero value is always zero.
type Delay struct {
	kind delayKind
	// a and b are nanoseconds. Constant: a is the value. Uniform: a is the lowest value, b the width. Exponential: a is
	// the mean. LogNormal: a is the median, b the deviation of the logarithm.
	a, b float64
}

type delayKind uint8

const (
	constant delayKind = iota
	uniform
	exponential
	logNormal
)

// maxDelay cuts very long draws to 73 years, so that sums of times do not overflow.
const maxDelay = float64(math.MaxInt64 / 4)

// normal99 is the 99th percentile of a standard normal variable.
const normal99 = 2.3263478740408408

// Constant always draws d.
func Constant(d time.Duration) Delay { return Delay{a: min(max(float64(d), 0), maxDelay)} }

// Uniform draws from lower to upper, each value equally likely.
func Uniform(lower, upper time.Duration) Delay {
	return Delay{kind: uniform, a: float64(lower), b: float64(upper - lower)}
}

// Exponential draws the time until the next random arrival. mean is the average time between arrivals.
func Exponential(mean time.Duration) Delay { return Delay{kind: exponential, a: float64(mean)} }

// LogNormal stays below p50 in half of the draws and below p99 in 99 % of them. It is constant if p50 is not positive or
// p99 is not above it.
func LogNormal(p50, p99 time.Duration) Delay {
	if p50 <= 0 || p99 <= p50 {
		return Constant(p50)
	}
	deviation := log(float64(p99)/float64(p50)) / normal99
	return Delay{kind: logNormal, a: float64(p50), b: deviation}
}

// Fixed reports whether every draw is the same.
func (d Delay) Fixed() bool { return d.kind == constant }

// Draw returns a duration in whole nanoseconds, never negative. It takes one number from the stream, or none if the
// delay is constant.
func (d Delay) Draw(s *Stream) time.Duration {
	x := d.a
	switch d.kind {
	case constant:
		return time.Duration(d.a)
	case uniform:
		x = d.a + float64(d.b*s.Float())
	case exponential:
		x = -float64(d.a * log(s.openFloat()))
	case logNormal:
		x = float64(d.a * exp(float64(d.b*normal(s.openFloat()))))
	}
	switch {
	case x <= 0:
		return 0
	case x >= maxDelay:
		return time.Duration(maxDelay)
	}
	return time.Duration(x + almostHalf)
}

// Streams makes the random numbers of one replication.
type Streams struct {
	Seed        uint64
	Replication int
}

// Stream returns the random numbers of an entity for one purpose. Each purpose has its own stream: if a policy draws
// more numbers for one thing, all others stay the same, and all policies meet the same arrivals.
func (s Streams) Stream(entity uint64, purpose string) Stream {
	hash := Mix(Mix(s.Seed) ^ uint64(s.Replication))
	hash = Mix(hash ^ entity)
	for i := range len(purpose) {
		hash = (hash ^ uint64(purpose[i])) * 0x100000001b3 // as in FNV-1a
	}
	var out Stream
	out.pcg.Seed(Mix(hash), Mix(hash^golden))
	return out
}

// golden is 2^64 divided by the golden ratio, the step of splitmix64.
const golden = 0x9e3779b97f4a7c15

// Mix is one step of splitmix64 (Steele, Lea, Flood 2014). It spreads each bit over the whole word, and different inputs
// give different outputs.
func Mix(x uint64) uint64 {
	x += golden
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// Stream draws random numbers with PCG. It is a value of 16 bytes. A copy draws the same numbers as the original.
type Stream struct{ pcg rand.PCG }

// Uint64 draws any 64-bit number.
func (s *Stream) Uint64() uint64 { return s.pcg.Uint64() }

// Float draws from [0, 1).
func (s *Stream) Float() float64 { return float64(s.pcg.Uint64()>>11) / (1 << 53) }

// openFloat draws from (0, 1), and never one of the ends.
func (s *Stream) openFloat() float64 { return (float64(s.pcg.Uint64()>>12) + 0.5) / (1 << 52) }

// These functions replace those of package math, which may differ in the last bit between processors: some have versions
// in assembly, and on some the compiler fuses a product with a sum. Converting every product to float64 forbids that
// (see "Floating-point operators" in the Go specification).

const (
	ln2Hi = 6.93147180369123816490e-01
	ln2Lo = 1.90821492927058770002e-10
)

// horner evaluates a polynomial. The coefficient of the lowest power comes first.
func horner(x float64, coefficients []float64) float64 {
	last := len(coefficients) - 1
	sum := coefficients[last]
	for i := last - 1; i >= 0; i-- {
		sum = float64(sum*x) + coefficients[i]
	}
	return sum
}

// degree7 is horner for eight coefficients. Without a loop it is faster, and a large run calls it millions of times.
func degree7(x float64, c *[8]float64) float64 {
	sum := float64(c[7]*x) + c[6]
	sum = float64(sum*x) + c[5]
	sum = float64(sum*x) + c[4]
	sum = float64(sum*x) + c[3]
	sum = float64(sum*x) + c[2]
	sum = float64(sum*x) + c[1]
	return float64(sum*x) + c[0]
}

// almostHalf is the largest number below a half. Rounding adds it, because adding a half would round that number itself up.
const almostHalf = 0.49999999999999994

// round is math.Round without a branch that depends on the number.
func round(x float64) float64 { return math.Trunc(x + math.Copysign(almostHalf, x)) }

var (
	logOdd  = [...]float64{6.666666666666735130e-01, 2.857142874366239149e-01, 1.818357216161805012e-01, 1.479819860511658591e-01}
	logEven = [...]float64{3.999999999940941908e-01, 2.222219843214978396e-01, 1.531383769920937332e-01}
)

// log returns the natural logarithm of a positive, finite number, exact to a unit in the last place. It follows
// FreeBSD's e_log.c, like package math.
func log(x float64) float64 {
	fraction, exponent := math.Frexp(x)
	if fraction < math.Sqrt2/2 {
		fraction *= 2
		exponent--
	}
	f, k := fraction-1, float64(exponent)
	s := f / (2 + f)
	s2 := float64(s * s)
	s4 := float64(s2 * s2)
	r := float64(s2*horner(s4, logOdd[:])) + float64(s4*horner(s4, logEven[:]))
	half := float64(float64(f*f) / 2)
	small := float64(s*(half+r)) + float64(k*ln2Lo)
	return float64(k*ln2Hi) - ((half - small) - f)
}

var expTerms = [...]float64{1.66666666666666657415e-01, -2.77777777770155933842e-03, 6.61375632143793436117e-05,
	-1.65339022054652515390e-06, 4.13813679705723846039e-08}

// exp returns e^x, exact to a unit in the last place. It follows FreeBSD's e_exp.c.
func exp(x float64) float64 {
	switch {
	case x > 709:
		return math.Inf(1)
	case x < -709:
		return 0
	}
	k := round(float64(math.Log2E * x))
	hi, lo := x-float64(k*ln2Hi), float64(k*ln2Lo)
	r := hi - lo
	t := float64(r * r)
	sum := float64(expTerms[4]*t) + expTerms[3]
	sum = float64(sum*t) + expTerms[2]
	sum = float64(sum*t) + expTerms[1]
	sum = float64(sum*t) + expTerms[0]
	c := r - float64(t*sum)
	y := 1 - ((lo - float64(r*c)/(2-c)) - hi)
	if k < -1000 { // the result may be subnormal
		return math.Ldexp(y, int(k))
	}
	return y * math.Float64frombits(uint64(1023+int(k))<<52) // 2^k
}

var (
	middleAbove = [...]float64{1.1975323115670912564578e0, 4.7072688112383978012285e1, 6.9706266534389598238465e2, 4.8548868893843886794648e3,
		1.6235862515167575384252e4, 2.3782041382114385731252e4, 1.1819493347062294404278e4, 8.8709406962545514830200e2}
	middleBelow = [...]float64{1, 4.2313330701600911252e1, 6.8718700749205790830e2, 5.3941960214247511077e3,
		2.1213794301586595867e4, 3.9307895800092710610e4, 2.8729085735721942674e4, 5.2264952788528545610e3}
	outerAbove = [...]float64{1.42343711074968357734e0, 4.63033784615654529590e0, 5.76949722146069140550e0, 3.64784832476320460504e0,
		1.27045825245236838258e0, 2.41780725177450611770e-1, 2.27238449892691845833e-2, 7.74545014278341407640e-4}
	outerBelow = [...]float64{1.4142135623730950488016887e0, 2.9036514445419946173133295e0, 2.3707661626024532365971225e0, 9.7547832001787427186894837e-1,
		2.0945065210512749128288442e-1, 2.1494160384252876777097297e-2, 7.7441459065157709165577218e-4, 1.4859850019840355905497876e-9}
	farAbove = [...]float64{6.65790464350110377720e0, 5.46378491116411436990e0, 1.78482653991729133580e0, 2.96560571828504891230e-1,
		2.65321895265761230930e-2, 1.24266094738807843860e-3, 2.71155556874348757815e-5, 2.01033439929228813265e-7}
	farBelow = [...]float64{1.414213562373095048801689e0, 8.482908416595164588112026e-1, 1.936480946950659106176712e-1, 2.103693768272068968719679e-2,
		1.112800997078859844711555e-3, 2.611088405080593625138020e-5, 2.010321207683943062279931e-7, 2.891024605872965461538222e-15}
)

// normal returns the p-quantile of a standard normal variable, 0 < p < 1, with a relative error of 1e-15. It is
// Wichura's algorithm AS 241 (1988).
func normal(p float64) float64 {
	q := p - 0.5
	if math.Abs(q) <= 0.425 {
		r := 0.180625 - float64(q*q)
		above, below := degree7(r, &middleAbove), degree7(r, &middleBelow)
		return float64(q*2*above) / below * math.Sqrt2
	}
	tail := min(p, 1-p)
	r := math.Sqrt(-log(tail))
	above, below := &outerAbove, &outerBelow
	if r -= 1.6; r > 3.4 {
		above, below = &farAbove, &farBelow
		r -= 3.4
	}
	a, b := degree7(r, above), degree7(r, below)
	return math.Copysign(a/b*math.Sqrt2, q)
}
