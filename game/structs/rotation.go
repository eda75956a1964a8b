package structs

import (
	"math"
	"strconv"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// A row holds a rotation as the first two columns of its matrix: where it turns the X and the Y axis. A quaternion has
// two signs, and jumps from one to the other somewhere. These six numbers change smoothly, so all that blends linear
// fields one by one takes the short way: interpolation, corrections and lag compensation.
const (
	rotationFields = 6
	rotationSteps  = 1 << 13 // per unit of a quaternion's component, in the state
	// The fields have eight times as many steps, so that they determine the rounded quaternion exactly.
	rotationDivisor = rotationSteps / 8
)

// rotation locates X, Y, Z and W of a quaternion.
type rotation [4]field

func rotationColumns(n *node, t tag, at location) (s scalar) {
	for i := range uint8(rotationFields) {
		name := "$basis" + strconv.Itoa(int(i)) + " " + at.name
		if i == 0 {
			name = at.name + ":q"
		}
		s.fields = append(s.fields, game.Field{Name: name, Bits: 32, Signed: true, Linear: t.has(wordLinear)})
		s.columns = append(s.columns, column{
			offset: at.offset, encoding: asRotation, index: i, rotation: (*rotation)(n.fields), path: at.path,
		})
	}
	return s
}

// quaternion is X, Y, Z and W. Products are converted explicitly, which prevents fused multiply-add.
type quaternion [4]float64

func (a quaternion) dot(b quaternion) (sum float64) {
	for i := range a {
		sum += float64(a[i] * b[i])
	}
	return sum
}

func (a quaternion) times(f float64) quaternion {
	for i := range a {
		a[i] = float64(a[i] * f)
	}
	return a
}

// unit returns zero for zero.
func (a quaternion) unit() quaternion { return a.times(1 / max(math.Sqrt(a.dot(a)), 1e-100)) }

// steps returns a unit quaternion in whole steps, whose last component that is not zero is positive. Zero becomes the
// identity. What it has returned once, it does not change again.
func (a quaternion) steps() quaternion {
	for _, q := range [...]quaternion{a, a.unit()} {
		sign := 0.0
		for i := range q {
			if q[i] = math.RoundToEven(q[i] * rotationSteps); q[i] != 0 {
				sign = math.Copysign(1, q[i])
			}
		}
		if math.Abs(math.Sqrt(q.dot(q))-rotationSteps) < 1.01 { // rounding changes the length by up to a step
			return q.times(sign)
		}
	}
	return quaternion{3: rotationSteps}
}

func (r *rotation) load(p unsafe.Pointer, path string) (q quaternion) {
	for i := range r {
		q[i] = loadFloat(r[i].kind, unsafe.Add(p, r[i].offset))
	}
	if !(q.dot(q) <= math.MaxFloat64) {
		panic("structs: " + path + " is NaN or infinite")
	}
	return q
}

// store rounds a quaternion, and reports whether that changes the bits at p.
func (r *rotation) store(p unsafe.Pointer, q quaternion) (changed bool) {
	for i, v := range q.steps() {
		to := unsafe.Add(p, r[i].offset)
		before := loadBits(r[i].kind, to)
		storeFloat(r[i].kind, to, float64(int32(v))/rotationSteps) // without a negative zero
		changed = changed || loadBits(r[i].kind, to) != before
	}
	return changed
}

// basis returns the fields of a row.
func (a quaternion) basis() (fields [rotationFields]int32) {
	a = a.steps()
	x, y, z, w := int32(a[0]), int32(a[1]), int32(a[2]), int32(a[3])
	for i, v := range [...]int32{
		w*w + x*x - y*y - z*z, 2 * (x*y + z*w), 2 * (x*z - y*w),
		2 * (x*y - z*w), w*w - x*x + y*y - z*z, 2 * (y*z + x*w),
	} {
		fields[i] = v / rotationDivisor
	}
	return fields
}

// fromBasis is the inverse of basis. Clients decode blended fields in the same way.
func fromBasis(f []int32) quaternion {
	cross := func(a, b quaternion) (c quaternion) {
		for i := range 3 {
			c[i] = float64(a[(i+1)%3]*b[(i+2)%3]) - float64(a[(i+2)%3]*b[(i+1)%3])
		}
		return c
	}
	first := quaternion{float64(f[0]), float64(f[1]), float64(f[2])}
	x := first.unit()
	z := cross(x, quaternion{float64(f[3]), float64(f[4]), float64(f[5])}).unit()
	y := cross(z, x)
	var best quaternion
	for _, q := range [...]quaternion{ // all are multiples of the result, and the longest is the most precise
		{y[2] - z[1], z[0] - x[2], x[1] - y[0], 1 + x[0] + y[1] + z[2]},
		{1 + x[0] - y[1] - z[2], x[1] + y[0], z[0] + x[2], y[2] - z[1]},
		{x[1] + y[0], 1 - x[0] + y[1] - z[2], y[2] + z[1], z[0] - x[2]},
		{z[0] + x[2], y[2] + z[1], 1 - x[0] - y[1] + z[2], x[1] - y[0]},
	} {
		if q.dot(q) > best.dot(best) {
			best = q
		}
	}
	return best.unit().times(math.Sqrt(math.Sqrt(first.dot(first))*rotationDivisor) / rotationSteps)
}

// turn takes a rotation a part of the way to the one that starts at fields. Only its first column does anything.
func (c *column) turn(elem unsafe.Pointer, fields []int32, part float64) {
	if c.index > 0 {
		return
	}
	p, to := unsafe.Add(elem, c.offset), [rotationFields]int32(fields)
	if part < 1 {
		for i, from := range c.rotation.load(p, c.path).basis() {
			to[i] = from + int32(float64(to[i]-from)*part)
		}
	}
	c.rotation.store(p, fromBasis(to[:]))
}
