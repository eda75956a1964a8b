package fanout

import (
	"bytes"
	"compress/flate"
	"io"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/netcode/internal/cohort"
	"github.com/overtime-server/overtime/schema"
)

func TestRingSize(t *testing.T) {
	for _, c := range []struct{ perSecond, seats, want int }{
		{30, 16, 90}, {60, 16, 96}, {128, 16, 96}, {10, 16, 30}, {1, 16, 8}, {30, 100, 90}, {30, 200, 52},
	} {
		if got := ringSize(c.perSecond, c.seats); got != c.want {
			t.Errorf("%d frames a second, %d seats: %d snapshots, want %d", c.perSecond, c.seats, got, c.want)
		}
	}
}

// world is a fan-out of a dozen bodies that move about, and of one row of player 1.
type world struct {
	*Fanout
	kinds []game.Kind
	rows  *game.Rows
}

func newWorld(t *testing.T) *world {
	t.Helper()
	kinds := []game.Kind{
		{Name: "body", Fields: []game.Field{{Name: "x", Bits: 16, Linear: true}, {Name: "y", Bits: 16, Linear: true}, {Name: "angle", Bits: 8}}},
		{Name: "secret", Fields: []game.Field{{Name: "owner", Bits: 32}, {Name: "value", Bits: 32}}},
	}
	tables, err := delta.NewTables(kinds)
	if err != nil {
		t.Fatal(err)
	}
	return &world{kinds: kinds, rows: game.NewRows(kinds), Fanout: New(Config{
		Tables: tables, Compressor: cohort.NewCompressor(), Epoch: 1, Hz: 30, Every: 1, Seats: 16,
		Stats: Stats{new(atomic.Int64), new(atomic.Uint64), new(atomic.Uint64)},
	})}
}

// advance begins the next state frame.
func (w *world) advance() {
	tick := w.now.tick + 1
	w.rows.Reset()
	for id := range uint32(12) {
		turn := (tick + 7*id) / 20 // they turn now and then
		copy(w.rows.Put(game.All, id+1, 0), []int32{int32(100*id + tick*(1+turn%3)), int32(5000 + tick*(turn%4)), int32(turn * 40 % 256)})
	}
	copy(w.rows.Put(game.Own(1), 1, 1), []int32{1, int32(tick / 50)})
	w.rows.Sort()
	w.Next(tick, w.rows)
}

// A frame is coded once for each base, whoever asks, from every base that the ring has and from no other.
func TestStreamCodesOncePerBase(t *testing.T) {
	w := newWorld(t)
	s := w.all
	n := 0
	states := map[uint32]*delta.State{} // by the frame that they have
	for frame := uint32(1); frame <= 200; frame++ {
		w.advance()
		for base := range uint32(210) {
			if want := base > 0 && base <= frame && frame-base < 90; s.has(base) != want {
				t.Fatalf("frame %d: has base %d: %v", frame, base, !want)
			}
		}
		key := w.encode(s, true, 0)
		state, err := delta.NewState(w.kinds, 1)
		if err != nil {
			t.Fatal(err)
		}
		apply(t, state, key)
		for base, old := range states {
			if frame-base != []uint32{1, 7, 20, 89}[base%4] {
				continue
			}
			c := w.encode(s, false, base)
			if again := w.encode(s, false, base); again != c {
				t.Fatal("coded twice")
			}
			apply(t, old, c)
			delete(states, base)
			n++
		}
		if w.encode(s, true, 12345) != key {
			t.Fatal("a keyframe has no base")
		}
		states[frame] = state
	}
	if n < 70 {
		t.Errorf("%d deltas", n)
	}
}

// apply decodes a coded message, which checks its view hash.
func apply(t *testing.T, s *delta.State, c *coded) {
	t.Helper()
	m, err := schema.VerifyServer(bytes.Clone(c.msg()))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Apply(&m); err != nil {
		t.Fatalf("from base %d (keyframe %v): %v", c.base, c.key, err)
	}
}

// Outside of a window a frame is deflated by itself once, for those who can inflate, where that pays.
func TestStreamAlone(t *testing.T) {
	w := newWorld(t)
	s := w.all
	w.advance()
	key := w.encode(s, true, 0)
	if got := w.encodeForOne(key, cohort.Plain); !bytes.Equal(got, AppendFrame(nil, false, key.msg())) {
		t.Error("a plain client gets something else")
	}
	z := w.encodeForOne(key, cohort.NoContext)
	head := 2
	if z[1] == 126 {
		head = 4
	}
	inflated, err := io.ReadAll(flate.NewReader(io.MultiReader(bytes.NewReader(z[head:]), strings.NewReader("\x00\x00\xff\xff\x01\x00\x00\xff\xff"))))
	if err != nil || !bytes.Equal(inflated, key.msg()) || z[0] != 0xc2 || len(z) >= len(key.plain) {
		t.Errorf("%d bytes of %d: %v", len(z), len(key.plain), err)
	}
	if again := w.encodeForOne(key, cohort.Cohort); &again[0] != &z[0] {
		t.Error("deflated twice")
	}
	w.advance()
	small := w.encode(s, false, 1)
	if got := w.encodeForOne(small, cohort.NoContext); len(got) > len(small.plain) {
		t.Errorf("%d bytes where %d do", len(got), len(small.plain))
	}
}
