package game

import (
	"math"
	"math/big"
	"math/rand/v2"
	"testing"
)

var specialFloats = []float64{
	0, math.Copysign(0, -1), math.Inf(1), math.Inf(-1), math.NaN(), math.Float64frombits(0xfff8000000000123),
	1, -1, math.SmallestNonzeroFloat64, -math.SmallestNonzeroFloat64, math.MaxFloat64, -math.MaxFloat64,
}

// randomFloat returns a number of either sign whose binary exponent is in a range. It does no arithmetic on floats.
func randomFloat(r *rand.PCG, least, most int) float64 {
	exponent := uint64(1023+least) + r.Uint64()%uint64(most-least+1)
	return math.Float64frombits(r.Uint64()&^(0x7ff<<52) | exponent<<52)
}

// testFloat returns mostly numbers that games have, and now and then any finite one.
func testFloat(r *rand.PCG) float64 {
	if r.Uint64()%8 == 0 {
		return randomFloat(r, -1023, 1023)
	}
	return randomFloat(r, -4, 4)
}

// .ci/determinism runs this on the other architectures. If it fails, released games compute other states than before.
func TestTrigGolden(t *testing.T) {
	var got [3]uint64
	add := func(y, x float64) {
		for i, v := range [...]float64{SinFloat(x), CosFloat(x), Atan2Float(y, x)} {
			got[i] = (got[i] ^ math.Float64bits(v)) * 0x9e3779b97f4a7c15
			got[i] ^= got[i] >> 32
		}
	}
	for _, y := range specialFloats {
		for _, x := range specialFloats {
			add(y, x)
		}
	}
	r := rand.NewPCG(1, 2)
	for range 1_000_000 {
		add(testFloat(r), testFloat(r))
	}
	if want := [3]uint64{0xfd83dfc6847e7bc6, 0xc7da96a9b6425192, 0x610eef19cc3c3bbc}; got != want {
		t.Errorf("the hashes of SinFloat, CosFloat and Atan2Float are %#x, want %#x", got, want)
	}
}

func TestTrigSpecialCases(t *testing.T) {
	same := func(a, b float64) bool {
		return math.Float64bits(a) == math.Float64bits(b) || math.IsNaN(a) && math.IsNaN(b)
	}
	for i, x := range specialFloats {
		if i < 6 && (!same(SinFloat(x), math.Sin(x)) || !same(CosFloat(x), math.Cos(x))) {
			t.Errorf("the sine of %v is %v, and its cosine %v", x, SinFloat(x), CosFloat(x))
		}
		for j, y := range specialFloats {
			if got, want := Atan2Float(y, x), math.Atan2(y, x); (i < 6 || j < 6) && !same(got, want) {
				t.Errorf("Atan2Float(%v, %v) = %v, want %v", y, x, got, want)
			}
		}
	}
}

// The reference has 128 bits, and enough more to reduce the largest float64.
const referenceBits, reductionBits = 128, 1300

func exact(x float64, precision uint) *big.Float { return big.NewFloat(x).SetPrec(precision) }

// referenceAtan sums Euler's series, for t from 0 to 1.
func referenceAtan(t *big.Float) *big.Float {
	ratio := new(big.Float).Mul(t, t)
	divisor := new(big.Float).Add(ratio, big.NewFloat(1))
	ratio.Quo(ratio, divisor)
	term, sum := new(big.Float).Quo(t, divisor), exact(0, t.Prec())
	for n := 2.0; term.Sign() != 0 && term.MantExp(nil) > t.MantExp(nil)-int(t.Prec()); n += 2 {
		sum.Add(sum, term)
		term.Mul(term, ratio).Mul(term, big.NewFloat(n)).Quo(term, big.NewFloat(n+1))
	}
	return sum
}

// referenceSine returns sin(x + quarters * Pi/2).
func referenceSine(x, quarters float64, pi *big.Float) *big.Float {
	r := exact(quarters/2, reductionBits)
	r.Mul(r, pi).Add(r, big.NewFloat(x))
	halfTurns, _ := new(big.Float).Quo(r, pi).Int(nil)
	r.Sub(r, new(big.Float).Mul(pi, new(big.Float).SetInt(halfTurns))).SetPrec(2 * referenceBits)
	if halfTurns.Bit(0) == 1 {
		r.Neg(r)
	}
	term, sum := new(big.Float).Set(r), exact(0, r.Prec())
	for n := 2.0; n < 70; n += 2 {
		sum.Add(sum, term)
		term.Mul(term, r).Mul(term, r).Quo(term, big.NewFloat(-n*(n+1)))
	}
	return sum
}

func referenceAtan2(y, x float64, pi *big.Float) *big.Float {
	short, long := min(math.Abs(y), math.Abs(x)), max(math.Abs(y), math.Abs(x))
	a := referenceAtan(new(big.Float).Quo(exact(short, referenceBits), big.NewFloat(long)))
	if long != math.Abs(x) {
		a.Sub(new(big.Float).Quo(pi, big.NewFloat(2)), a)
	}
	if x < 0 {
		a.Sub(pi, a)
	}
	return a.Mul(a, big.NewFloat(math.Copysign(1, y)))
}

// ulps returns the error of a result in units of the last place.
func ulps(got float64, want *big.Float) float64 {
	d := new(big.Float).Sub(want, big.NewFloat(got))
	e, _ := d.SetMantExp(d, -max(want.MantExp(nil)-53, -1074)).Float64()
	return math.Abs(e)
}

func TestTrigAccuracy(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	pi := referenceAtan(exact(1, reductionBits))
	pi.Mul(pi, big.NewFloat(4))
	// The first is the float64 that is closest to a multiple of Pi/2.
	angles := []float64{6381956970095103 * 0x1p797, math.MaxFloat64, math.SmallestNonzeroFloat64, 1e22}
	for k := 1.0; k < 200; k++ {
		x := k * (math.Pi / 4)
		angles = append(angles, math.Nextafter(x, 0), x, math.Nextafter(x, 1000))
	}
	r := rand.NewPCG(3, 4)
	for range 10_000 {
		angles = append(angles, testFloat(r))
	}
	var worst [3]float64
	for _, x := range angles {
		y := testFloat(r)
		errs := [3]float64{
			ulps(SinFloat(x), referenceSine(x, 0, pi)), ulps(CosFloat(x), referenceSine(x, 1, pi)),
			ulps(Atan2Float(y, x), referenceAtan2(y, x, pi)),
		}
		if errs[0] >= 1 || errs[1] >= 1 || errs[2] >= 2 {
			t.Fatalf("x %v, y %v: the errors of SinFloat, CosFloat and Atan2Float are %.2f ulp", x, y, errs)
		}
		for i, e := range errs {
			worst[i] = max(worst[i], e)
		}
	}
	t.Logf("the largest errors are %.2f ulp", worst)
}

var trigSink float64

func BenchmarkTrig(b *testing.B) {
	for name, f := range map[string]func(float64) float64{
		"SinFloat": SinFloat, "math.Sin": math.Sin,
		"Atan2Float": func(x float64) float64 { return Atan2Float(1, x) },
		"math.Atan2": func(x float64) float64 { return math.Atan2(1, x) },
	} {
		b.Run(name, func(b *testing.B) {
			for i := 0; b.Loop(); i++ {
				trigSink += f(float64(i%628-314) / 100)
			}
		})
	}
}
