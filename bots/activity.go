package bots

import (
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/schema"
)

// rowsPerFrame is about how many rows an activity reads per frame. It samples the frames of a larger state.
const rowsPerFrame = 500

// activity measures how much goes on in a match, from the state of one client. Changed rows are counted for any game.
// The other figures go by the names of fields: a body has an interpolated x, y or z, or those and an aim; its field
// shots counts its shots; a row with a position and the field by is a shot under way. One goroutine uses it.
type activity struct {
	kinds    []activeKind
	was, now []seenRow // by kind, then by id
	follows  bool      // was is of the previous frame
	skip     int       // frames until the next sample
	sum      sums
}

// activeKind has the indexes of a kind's fields; -1 for one that is absent.
type activeKind struct {
	kind           uint8
	position       []int
	aim, shots     int
	shotMask       uint32
	isBody, isShot bool
}

type seenRow struct {
	key              uint64 // kind above id
	values, position uint64 // hashes
	aim, shots       int32
}

// sums are totals over pairs of consecutive frames, except for shots, which are of all frames.
type sums struct{ frames, rows, changed, bodies, moving, turning, shots uint64 }

func (s *sums) add(o sums) {
	*s = sums{
		s.frames + o.frames, s.rows + o.rows, s.changed + o.changed,
		s.bodies + o.bodies, s.moving + o.moving, s.turning + o.turning, s.shots + o.shots,
	}
}

func newActivity(kinds []schema.Kind) *activity {
	a := &activity{}
	for i, kind := range kinds {
		if strings.HasPrefix(kind.Name, "overtime.") {
			continue
		}
		k, linear, fired := activeKind{kind: uint8(i), aim: -1, shots: -1}, false, false
		for j, f := range kind.Fields {
			name, _, _ := strings.Cut(f.Name, ":") // package structs writes a path and an encoding
			switch name[strings.LastIndexAny(name, "./")+1:] {
			case "x", "y", "z":
				k.position, linear = append(k.position, j), linear || f.Linear
			case "aim":
				k.aim = j
			case "by":
				fired = true
			case "shots":
				k.shots, k.shotMask = j, uint32(1<<f.Bits-1)
			}
		}
		k.isShot = k.position != nil && fired
		k.isBody = k.position != nil && !fired && (linear || k.aim >= 0)
		a.kinds = append(a.kinds, k)
	}
	return a
}

// frame looks at the state after a state frame.
func (a *activity) frame(v game.View) {
	if a.skip > 0 {
		a.skip, a.follows = a.skip-1, false
		return
	}
	a.now = a.now[:0]
	was, kept, sum := a.was, 0, sums{frames: 1}
	for _, k := range a.kinds {
		v.Each(k.kind, func(id uint32, values []int32) {
			row := k.read(id, values)
			a.now = append(a.now, row)
			for len(was) > 0 && was[0].key < row.key {
				was = was[1:]
			}
			if len(was) > 0 && was[0].key == row.key {
				kept++
				k.compare(was[0], row, &sum)
			} else if k.isShot {
				sum.shots++
			}
		})
	}
	sum.rows = uint64(len(a.was) + len(a.now) - kept)
	sum.changed += sum.rows - uint64(kept) // added or removed
	if a.follows {
		a.sum.add(sum)
		a.skip = len(a.now) / rowsPerFrame * 2
	} else {
		a.sum.shots += sum.shots
	}
	a.was, a.now, a.follows = a.now, a.was, true
}

func (k *activeKind) read(id uint32, values []int32) seenRow {
	const prime = 1099511628211 // of FNV
	row := seenRow{key: uint64(k.kind)<<32 | uint64(id)}
	for _, v := range values {
		row.values = row.values*prime + uint64(v)
	}
	for _, i := range k.position {
		row.position = row.position*prime + uint64(values[i])
	}
	if k.aim >= 0 {
		row.aim = values[k.aim]
	}
	if k.shots >= 0 {
		row.shots = values[k.shots]
	}
	return row
}

func (k *activeKind) compare(was, now seenRow, sum *sums) {
	if was.values != now.values {
		sum.changed++
	}
	if !k.isBody {
		return
	}
	sum.bodies++
	if was.position != now.position {
		sum.moving++
	}
	if was.aim != now.aim {
		sum.turning++
	}
	sum.shots += uint64(uint32(now.shots-was.shots) & k.shotMask)
}
