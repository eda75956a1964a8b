//go:build wasip1

// A module with the exports of a prediction module that computes what a translation is likely to get wrong.
// A request is a case of exchange, and a number.
package main

import (
	"bytes"
	"fmt"
	"math"
	"math/bits"
	"os"
	"runtime"
	"time"
	"unsafe"
)

var (
	in   [2]int32
	out  []uint64
	kept [][]byte
)

var numbers = []uint64{0, 1, 2, 31, 32, 63, 64, 255, 1<<31 - 1, 1 << 31, 1<<32 - 1, 1<<53 + 1, 1<<60 + 1<<36 + 1,
	1<<63 - 1, 1 << 63, 1<<63 + 1025, 1<<63 + 1<<39 + 1, 1<<64 - 1, 1<<64 - 1<<31, 0x9e3779b97f4a7c15}

func init() {
	for _, f := range []float64{0.1, 0.5, 1, 1.5, 2.5, 1e-40, 1 << 31, 1<<52 - 0.5, 1 << 63, 1.5e19, 1 << 64, 1e300,
		math.Pi, math.Inf(1)} {
		numbers = append(numbers, math.Float64bits(f), math.Float64bits(-f))
	}
}

func combine(a, b uint64) {
	defer func() { _ = recover() }() // of the division by 0
	x, y := math.Float64frombits(a), math.Float64frombits(b)
	p, q := float32(x), float32(y)
	for _, f := range []float64{x + y, x*y + x, x / y, -x, min(x, y), max(x, y), math.Floor(x), math.Ceil(x),
		math.Trunc(x), math.RoundToEven(x), math.Round(x), math.Sqrt(x), math.Abs(x), math.Copysign(x, y), math.Sin(x),
		math.Pow(x, y), float64(p*q + p), float64(p / q), float64(a), float64(int64(a)), float64(float32(a)),
		float64(float32(int64(a)))} {
		if f != f { // WebAssembly leaves its bits open
			f = math.NaN()
		}
		out = append(out, math.Float64bits(f))
	}
	text := bytes.Repeat([]byte("abcdefg"), 100)
	copy(text[a%67:], text[b%67:]) // overlaps
	sum := uint64(bytes.IndexByte(text, 'e') + bytes.Compare(text[7:], text))
	for _, c := range text {
		sum = 31*sum + uint64(c)
	}
	out = append(out, sum, uint64(x), uint64(int64(x)), uint64(int32(x)), uint64(int64(p)), a<<b, a>>b,
		uint64(int64(a)>>b), uint64(int8(a)), uint64(int16(a)), bits.RotateLeft64(a, int(b)),
		uint64(bits.RotateLeft32(uint32(a), int(b))), uint64(bits.Len64(a^b)), uint64(bits.TrailingZeros64(a^b)),
		uint64(bits.OnesCount64(a^b)), a*b)
	out = append(out, a/b, a%b, uint64(int64(a)/int64(b)), uint64(int64(a)%int64(b)))
}

// deep makes the stack grow, and garbage.
func deep(n int, m map[int][]byte) uint64 {
	if m[n] = make([]byte, n%500); n == 0 {
		return uint64(len(m))
	}
	return 3*deep(n-1, m) + 1
}

// recovered switches goroutines and grows the stack at the places where a function is least expected to resume.
func recovered(n int, p *int) (text string) {
	for i := range n % 3 { // a loop needs another kind of defer
		defer func() { text += fmt.Sprint(i) }()
	}
	defer func() {
		runtime.GC()
		text = fmt.Sprint(recover())
	}()
	for i := range n {
		if i == 5 {
			runtime.Gosched()
			panic(fmt.Sprint(deep(10*n, map[int][]byte{})))
		}
	}
	return fmt.Sprint(*p)
}

//go:wasmexport exchange
func exchange() int32 {
	out = out[:0]
	switch n := int(in[1]); in[0] {
	case 0:
		for _, b := range numbers {
			combine(numbers[n], b)
		}
	case 1:
		done := make(chan uint64)
		go func() { done <- deep(n, map[int][]byte{}) }()
		out = append(out, <-done)
	case 2:
		time.Sleep(time.Millisecond)
		_, err := os.ReadFile("/file")
		for _, c := range recovered(n, nil) + fmt.Sprint(err != nil) {
			out = append(out, uint64(c))
		}
	case 3:
		*(*int32)(unsafe.Add(unsafe.Pointer(&in), n)) = 1
	case 4:
		for range n {
			kept = append(kept, make([]byte, 1<<20))
		}
	}
	return int32(2 * len(out))
}

//go:wasmexport room
func room(int32) unsafe.Pointer { return unsafe.Pointer(&in) }

//go:wasmexport result
func result() unsafe.Pointer { return unsafe.Pointer(unsafe.SliceData(out)) }

func main() {}
