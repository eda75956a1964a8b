package fanout

import (
	"fmt"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/internal/pace"
)

func newRestingSteppe(t testing.TB, near game.Interest, players, things int, blocks bool) *steppe {
	w := newSteppe(t, near, players, things, 2, 1)
	if w.moving = players + 20; blocks {
		w.rows.AcceptBlocks()
	}
	return w
}

// With rows in blocks, every member is sent the same bytes as without: across borders, missed frames, keyframes, frames
// that the match leaves out, and on slow links.
func TestRestingRowsChangeNoByte(t *testing.T) {
	for _, c := range steppes {
		t.Run(fmt.Sprint(c.near, c.fog), func(t *testing.T) {
			plain, fast := newRestingSteppe(t, c.near, 8, 900, false), newRestingSteppe(t, c.near, 8, 900, true)
			partial := 0
			for n := range 250 {
				for _, w := range []*steppe{plain, fast} {
					if w.fog = c.fog; n == 100 {
						w.tick++
					}
					w.step()
					if r := w.members[w.rand.IntN(7)]; w.rand.IntN(10) == 0 {
						r.lost = []uint32{1, 1, 2, 5, 40}[w.rand.IntN(5)]
					}
					w.send(func(r *receiver) pace.Lag {
						l := w.healthy(r)
						if r == w.members[7] && n > 60 && n < 200 {
							l.Seen, l.Busy = r.seen-min(r.seen, 20), n%3 > 0
						}
						return l
					})
				}
				for i, r := range fast.members {
					if r.sum != plain.members[i].sum {
						t.Fatalf("tick %d: player %d was sent other bytes", fast.tick, r.player)
					}
				}
				partial += fast.Partial()
			}
			if slots := len(fast.near.resting.slots); slots < 300 || slots > 1000 || partial == 0 {
				t.Errorf("%d slots, and %d frames with a view of their own", slots, partial)
			}
		})
	}
}

// A frame builds and encodes only the rows in sight that have changed lately, and allocates nothing.
func TestRestingRowsInSightAreShared(t *testing.T) {
	if raceDetector {
		t.Skip("with the race detector, sync.Pool drops values, so frames allocate")
	}
	w := newRestingSteppe(t, game.Interest{Cell: 4000, Reach: 2000}, 1, 3000, true)
	p, fresh := &w.members[0].Member, 0
	count := func(uint8, []int32) { fresh++ }
	frame := func() {
		w.step()
		w.Decide(p, w.healthy(w.members[0]), false)
		w.Build(false)
		w.EachNewInSight(p, count)
		key := w.State(p, nil, nil).Key
		w.Sent(p, key)
		w.members[0].seen = w.tick
	}
	for range 2000 { // the recycled buffers grow to their final sizes
		frame()
	}
	fresh = 0
	if allocs := testing.AllocsPerRun(999, frame); allocs > 0 || fresh/1000 > w.InSight(p).Len()/2 {
		t.Errorf("%v allocations, and %d of %d rows in a frame", allocs, fresh/1000, w.InSight(p).Len())
	}
}
