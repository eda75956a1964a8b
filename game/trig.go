package game

import (
	"math"
	"math/bits"
)

// This file uses only integers and the four operations that IEEE 754 defines exactly. Every product of floats goes
// through rounded, so that no compiler fuses it with an addition. Stored matches and recordings depend on the bits of
// the results, so they must never change.

// SinFloat returns the sine of an angle in radians. Unlike [math.Sin], it returns the same bits on every machine and in
// the browser. The error is below one unit in the last place, however large the angle. A zero keeps its sign, and the
// result is NaN for NaN and the infinities.
func SinFloat(radians float64) float64 {
	if math.Signbit(radians) {
		return turnedSine(-radians, 2)
	}
	return turnedSine(radians, 0)
}

// CosFloat returns the cosine of an angle in radians, with the guarantees of [SinFloat].
func CosFloat(radians float64) float64 { return turnedSine(math.Abs(radians), 1) }

// Atan2Float returns the angle of the vector (x, y) in radians, from -Pi to Pi. Unlike [math.Atan2], it returns the
// same bits on every machine and in the browser. The error is below two units in the last place. Zeros, infinities and
// NaN give the same results as there; in particular, Atan2Float(0, 0) is 0.
func Atan2Float(y, x float64) float64 {
	if math.IsNaN(x) || math.IsNaN(y) {
		return math.NaN()
	}
	// The result is quarters * Pi/2 + sign * atan(short/long).
	short, long, quarters, sign := math.Abs(y), math.Abs(x), 0.0, 1.0
	if short > long {
		short, long, quarters, sign = long, short, 1, -1
	}
	if math.Signbit(x) {
		quarters, sign = 2-quarters, -sign
	}
	var t float64
	switch {
	case short == 0:
	case short == long: // also if both are infinite
		t = 1
	default:
		t = short / long
	}
	// atan(t) = atan(c) + atan(u), where c is t rounded down to eighths, and so u is below 1/8.
	k := int(rounded(t * 8))
	c := rounded(float64(k) * 0.125)
	u := (t - c) / (1 + rounded(t*c))
	z := rounded(u * u)
	rest := u + (rounded(rounded(u*z)*polynomial(z, atanSeries[:])) + atanEighths[k].tail)

	base, step := rounded(2*quarters*atanEighths[8].head), rounded(sign*atanEighths[k].head)
	head := base + step
	tail := (base - head) + step + rounded(2*quarters*atanEighths[8].tail)
	return math.Copysign(head+(tail+rounded(sign*rest)), y)
}

// rounded is an explicit conversion, which forbids the compiler to keep more precision than a float64 has.
func rounded(product float64) float64 { return float64(product) }

// polynomial returns the sum of coefficients[i] * z^i.
func polynomial(z float64, coefficients []float64) (sum float64) {
	for i := len(coefficients) - 1; i >= 0; i-- {
		sum = rounded(sum*z) + coefficients[i]
	}
	return sum
}

// turnedSine returns sin(x + quarters * Pi/2) for an x that is not negative.
func turnedSine(x float64, quarters uint64) float64 {
	if !(x <= math.MaxFloat64) {
		return math.NaN()
	}
	r := precise{head: x}
	if x > math.Pi/4 {
		var whole uint64
		whole, r = reduce(x)
		quarters += whole
	}
	z := rounded(r.head * r.head)
	half := rounded(z * 0.5)
	var v float64
	if quarters&1 == 0 {
		v = r.head + (rounded(rounded(r.head*z)*polynomial(z, sinSeries[:])) + rounded(r.tail*(1-half)))
	} else {
		head := 1 - half
		tail := (1 - head) - half
		v = head + (tail + (rounded(rounded(z*z)*polynomial(z, cosSeries[:])) - rounded(r.head*r.tail)))
	}
	if quarters&2 != 0 {
		return -v
	}
	return v
}

// precise is the number head + tail, where tail is about as small as the last place of head.
type precise struct{ head, tail float64 }

// reduce splits a finite x above Pi/4 into quarters * Pi/2 + rest, with the rest between -Pi/4 and Pi/4. Only the two
// lowest bits of quarters are valid. This is the method of Payne and Hanek: it multiplies the mantissa by those 192
// bits of 2/Pi that neither add whole turns nor are too small to matter.
func reduce(x float64) (quarters uint64, rest precise) {
	mantissa, exponent := math.Float64bits(x)&(1<<52-1)|1<<52, int(math.Float64bits(x)>>52)-1075
	word, shift := (exponent+62)/64, uint(exponent+62)%64
	window := func(i int) uint64 { return twoOverPi[word+i]<<shift | twoOverPi[word+i+1]>>(64-shift) }
	fromLow, low := bits.Mul64(mantissa, window(2))
	fromMiddle, middle := bits.Mul64(mantissa, window(1))
	middle, carry := bits.Add64(middle, fromLow, 0)
	high := mantissa*window(0) + fromMiddle + carry // 2 bits of whole quarters, and then their fraction

	quarters = (high + 1<<61) >> 62
	high, low = high<<2|middle>>62, middle<<2|low>>62
	var sign uint64
	if high >= 1<<63 { // quarters is rounded up
		high, low, sign = ^high, ^low, 1<<63
	}
	zeros := uint(bits.LeadingZeros64(high)) // no float64 is so close to a multiple of Pi/2 that high is 0
	product, _ := bits.Mul64(high<<zeros|low>>(64-zeros), halfPiBits)
	unit := math.Float64frombits(sign | uint64(1023-63-zeros)<<52)
	head, tail := rounded(float64(int64(product>>11))*2048), float64(int64(product&2047))
	sum := head + tail
	return quarters, precise{rounded(sum * unit), rounded((head - sum + tail) * unit)}
}

// halfPiBits is Pi/2 * 2^63.
const halfPiBits = 0xc90fdaa22168c235

// twoOverPi is 2/Pi in binary. The first word is its integer part.
var twoOverPi = [...]uint64{
	0x0000000000000000, 0xa2f9836e4e441529, 0xfc2757d1f534ddc0, 0xdb6295993c439041, 0xfe5163abdebbc561,
	0xb7246e3a424dd2e0, 0x06492eea09d1921c, 0xfe1deb1cb129a73e, 0xe88235f52ebb4484, 0xe99c7026b45f7e41,
	0x3991d639835339f4, 0x9c845f8bbdf9283b, 0x1ff897ffde05980f, 0xef2f118b5a0a6d1f, 0x6d367ecf27cb09b7,
	0x4f463f669e5fea2d, 0x7527bac7ebe5f17b, 0x3d0739f78a5292ea, 0x6bfb5fb11f8d5d08, 0x56033046fc7b6bab,
}

// The Taylor series, from the term of x^3 for the sine and the arctangent, and from that of x^4 for the cosine.
var (
	sinSeries = [...]float64{
		-1.0 / 6, 1.0 / 120, -1.0 / 5040, 1.0 / 362880, -1.0 / 39916800, 1.0 / 6227020800, -1.0 / 1307674368000,
		1.0 / 355687428096000,
	}
	cosSeries = [...]float64{
		1.0 / 24, -1.0 / 720, 1.0 / 40320, -1.0 / 3628800, 1.0 / 479001600, -1.0 / 87178291200, 1.0 / 20922789888000,
	}
	atanSeries = [...]float64{-1.0 / 3, 1.0 / 5, -1.0 / 7, 1.0 / 9, -1.0 / 11, 1.0 / 13, -1.0 / 15, 1.0 / 17}
)

// atanEighths holds atan(k/8). The last is Pi/4.
var atanEighths = [...]precise{
	{0, 0},
	{0.12435499454676144, -3.1253241424539383e-18},
	{0.24497866312686414, 1.0698755618734451e-17},
	{0.35877067027057225, -2.4623815582638635e-17},
	{0.4636476090008061, 2.2698777452961687e-17},
	{0.5585993153435624, -5.4556305485916264e-18},
	{0.6435011087932844, 1.5834785051444286e-17},
	{0.7188299996216245, -2.1478388444456983e-17},
	{0.7853981633974483, 3.061616997868383e-17},
}
