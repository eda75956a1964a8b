package fanout

import (
	"bytes"
	"compress/flate"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/netcode/internal/cohort"
	"github.com/overtime-server/overtime/netcode/internal/pace"
	"github.com/overtime-server/overtime/schema"
)

// steppe is a wide map on which players and things walk about, with the fan-out of it.
type steppe struct {
	*Fanout
	t       testing.TB
	kinds   []game.Kind
	rows    *game.Rows
	rand    *rand.Rand
	bodies  []walkerBody
	tick    uint32
	fog     bool // half of the rows are a team's
	members []*receiver
	moving  int // if not 0, bodies from this index on mostly rest

	ownRows func()                                     // adds rows to a state frame; may be nil
	mail    func(r *receiver) (texts, messages []byte) // may be nil
}

type walkerBody struct {
	id           uint32
	x, y, dx, dy int32
	team         uint32
}

// receiver is a player's client: it inflates and decodes what it is sent as clients of every release do.
type receiver struct {
	Member
	body   int // the player's
	state  *delta.State
	window []byte // what its inflater has seen
	bytes  int
	plain  int              // what they would be without compression
	heard  func(msg []byte) // gets all that it inflates; may be nil
	sum    uint32           // of those
	seen   uint32           // last tick that it has
	lost   uint32           // frames that it misses from now on
}

const steppeSide = 8000

func newSteppe(t testing.TB, near game.Interest, players, things, teams int, seed uint64) *steppe {
	t.Helper()
	w := &steppe{t: t, rand: rand.New(rand.NewPCG(seed, 1)), kinds: []game.Kind{
		{Name: "body", Fields: []game.Field{{Name: "x", Bits: 32, Linear: true, Jump: 200}, {Name: "y", Bits: 32, Linear: true, Jump: 200}, {Name: "angle", Bits: 8}}},
		{Name: "match", Fields: []game.Field{{Name: "left", Bits: 32}}},
	}}
	tables, err := delta.NewTables(w.kinds)
	if err != nil {
		t.Fatal(err)
	}
	w.rows = game.NewRows(w.kinds)
	w.Fanout = New(Config{
		Tables: tables, Compressor: cohort.NewCompressor(), Epoch: 1, Hz: 30, Every: 1, Seats: players, Near: near, MaxPartial: players,
		Stats: Stats{new(atomic.Int64), new(atomic.Uint64), new(atomic.Uint64)},
	})
	for i := range players + things {
		w.bodies = append(w.bodies, walkerBody{id: uint32(i + 1), x: w.rand.Int32N(steppeSide), y: w.rand.Int32N(steppeSide), team: uint32(i%teams + 1)})
	}
	for i := range players {
		w.join(i, []cohort.Class{cohort.Cohort, cohort.Cohort, cohort.NoContext, cohort.Plain}[i%4])
	}
	return w
}

func (w *steppe) join(body int, class cohort.Class) {
	r := &receiver{body: body}
	r.state, _ = delta.NewState(w.kinds, 1)
	w.Join(&r.Member, uint32(body+1), w.bodies[body].team, false, class)
	w.members = append(w.members, r)
}

// step moves everything and begins the next state frame.
func (w *steppe) step() {
	w.tick++
	w.rows.Reset()
	w.rows.Put(game.All, 1, 1)[0] = int32(w.tick / 100)
	for i := range w.bodies {
		b := &w.bodies[i]
		what := w.rand.IntN(50)
		if w.moving > 0 && i >= w.moving && w.rand.IntN(200) > 0 {
			if what = -1; w.tick%4 == 0 {
				b.dx, b.dy = 0, 0
			}
		}
		switch what {
		case 0:
			b.dx, b.dy = w.rand.Int32N(121)-60, w.rand.Int32N(121)-60
		case 1:
			if i >= len(w.members) { // things vanish and others appear
				b.id, b.x = uint32(len(w.bodies)*int(w.tick)+i+1), w.rand.Int32N(steppeSide)
			} else if w.rand.IntN(8) == 0 {
				b.x = w.rand.Int32N(steppeSide) // a jump
			}
		}
		b.x, b.y = game.Clamp(b.x+b.dx, -500, steppeSide), game.Clamp(b.y+b.dy, -500, steppeSide)
		var v []int32
		if w.fog && i%3 == 0 {
			v = w.rows.PutTeamAt(b.team, b.x, b.y, b.id, 0)
		} else {
			v = w.rows.PutAt(b.x, b.y, b.id, 0)
		}
		v[0], v[1], v[2] = b.x, b.y, b.dx&255
		if i < len(w.members) && i%16 != 15 { // every 16th looks from nowhere
			w.rows.Look(uint32(i+1), b.x, b.y)
		}
	}
	if w.ownRows != nil {
		w.ownRows()
	}
	w.rows.Sort()
	w.rows.Settle()
	if err := w.rows.Check(); err != nil {
		w.t.Fatal(err)
	}
	w.Next(w.tick, w.rows)
}

// send serves everybody who does not miss the frame.
func (w *steppe) send(lag func(r *receiver) pace.Lag) {
	for _, r := range w.members {
		w.Decide(&r.Member, lag(r), w.rand.IntN(300) == 0)
	}
	w.Build(false)
	for _, r := range w.members {
		if r.lost > 0 || r.Decision() != pace.Send {
			r.lost -= min(r.lost, 1)
			w.Missed(&r.Member)
			continue
		}
		var texts, messages []byte
		if w.mail != nil {
			texts, messages = w.mail(r)
		}
		out := w.State(&r.Member, texts, messages)
		if !bytes.Equal(out.Texts.Plain, texts) || !bytes.Equal(out.Messages.Plain, messages) {
			w.t.Fatalf("player %d is sent other texts or messages", r.player)
		}
		for _, f := range [...]Frame{out.Texts, out.Own, out.Shared[0], out.Shared[1], out.Shared[2], out.Messages} {
			r.read(w.t, f)
		}
		w.Sent(&r.Member, out.Key)
		r.seen = w.tick
	}
}

// healthy is the lag of one who acknowledges at once.
func (w *steppe) healthy(r *receiver) pace.Lag {
	return pace.Lag{Tick: w.tick, Every: 1, Hz: 30, Seen: r.seen, Trip: time.Millisecond}
}

// read takes whole WebSocket frames, which must hold the messages of the plain ones.
func (r *receiver) read(t testing.TB, f Frame) {
	t.Helper()
	r.bytes, r.plain = r.bytes+len(f.Bytes), r.plain+len(f.Plain)
	r.sum = crc32.Update(r.sum, crc32.IEEETable, f.Bytes)
	for b, plain := f.Bytes, f.Plain; len(b)+len(plain) > 0; {
		deflated := b[0]&deflatedBit != 0
		var msg, want []byte
		msg, b = CutFrame(b)
		want, plain = CutFrame(plain)
		if deflated {
			if r.class == cohort.Plain {
				t.Fatalf("player %d cannot inflate", r.body+1)
			} else if r.class == cohort.NoContext {
				r.window = nil
			}
			in := flate.NewReaderDict(io.MultiReader(bytes.NewReader(msg), bytes.NewReader([]byte{0, 0, 0xff, 0xff, 1, 0, 0, 0xff, 0xff})), r.window)
			var err error
			if msg, err = io.ReadAll(in); err != nil {
				t.Fatalf("player %d: %v", r.body+1, err)
			}
			r.window = append(r.window, msg...)
			r.window = slices.Clone(r.window[max(0, len(r.window)-cohort.Reach):])
		}
		if !bytes.HasPrefix(msg, want) { // a window's prefix may follow
			t.Fatalf("player %d got % x, want % x", r.body+1, msg, want)
		}
		if r.heard != nil {
			r.heard(msg)
		}
		m, err := schema.VerifyServer(msg)
		if err != nil {
			t.Fatal(err)
		}
		if !schema.IsFrame(&m) {
			continue
		}
		if _, err := r.state.Apply(&m); err != nil {
			t.Fatalf("player %d, channel %s: %v", r.body+1, game.Channel(m.Channel()), err)
		}
	}
}

// check compares what a member has with the world. whole: all that is near must be there, as it is.
func (w *steppe) check(r *receiver, whole bool) (rows int) {
	w.t.Helper()
	team := w.bodies[r.body].team
	has := 0
	for _, row := range w.rows.All() {
		if !row.Channel.IsNear() {
			continue
		}
		_, values, ok := r.state.Row(game.Near, row.ID)
		mine := row.Channel == game.Near || row.Channel == game.NearTeam(team)
		if near := w.rows.Sees(w.Near, r.player, team, row); near && !ok && whole {
			w.t.Fatalf("tick %d: player %d lacks row %d, which is near", w.tick, r.player, row.ID)
		}
		if !ok {
			continue
		}
		if has++; !mine {
			w.t.Fatalf("tick %d: player %d has row %d of another team", w.tick, r.player, row.ID)
		}
		if whole && !slices.Equal(values, w.rows.Values(row)) {
			w.t.Fatalf("tick %d: player %d has %v of row %d, not %v", w.tick, r.player, values, row.ID, w.rows.Values(row))
		}
	}
	if s := r.state.Snapshot(game.Near); s != nil {
		if rows = s.Len(); whole && rows != has {
			w.t.Fatalf("tick %d: player %d has %d rows, of which %d are there", w.tick, r.player, rows, has)
		}
	}
	return rows
}

var steppes = []struct {
	near    game.Interest
	players int
	fog     bool
}{
	{game.Interest{Cell: 2000, Reach: 1500}, 24, false},
	{game.Interest{Cell: 100, Reach: 900}, 24, false}, // borders all the time, more squares than windows
	{game.Interest{Cell: 300, Reach: 900}, 60, true},
	{game.Interest{Cell: 1500, Reach: 3000, Most: 40}, 48, false},
	{game.Interest{Cell: 1500, Reach: 1000}, 48, true},
	{game.Interest{}, 12, false}, // everybody sees everything
}

// Clients that know nothing of squares have every row near them, as it is, and no other: while they cross borders, miss frames, ask for
// keyframes and change their team. Nothing blinks.
func TestNearIsSeen(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	for i, c := range steppes {
		t.Run(fmt.Sprint(c.near, c.fog), func(t *testing.T) {
			w := newSteppe(t, c.near, c.players, 100, 2, uint64(i))
			w.fog = c.fog
			crossed, most := 0, 0
			from := make([]*square, c.players)
			for n := range 200 {
				w.step()
				if n%50 == 49 {
					r := w.members[w.rand.IntN(c.players)]
					b := &w.bodies[r.body]
					b.team = 3 - b.team
					w.Move(&r.Member, b.team)
				}
				for i, r := range w.members {
					if r.lost == 0 && w.rand.IntN(60) == 0 {
						r.lost = []uint32{1, 1, 2, 5, 40, 120}[w.rand.IntN(6)]
					}
					if from[i] != r.sight.from {
						from[i] = r.sight.from
						crossed++
					}
				}
				if n%50 == 49 {
					continue // the rows of this frame are of the team before
				}
				w.send(w.healthy)
				for _, r := range w.members {
					if r.seen == w.tick {
						most = max(most, w.check(r, c.near.Most == 0))
					}
				}
			}
			if c.near.Most > 0 && (most > int(c.near.Most) || most < int(c.near.Most)*3/4) {
				t.Errorf("%d rows, at most %d", most, c.near.Most)
			}
			if c.near.Cell > 0 && crossed < c.players {
				t.Errorf("%d crossings", crossed)
			}
			held := 0
			for _, r := range w.members {
				held += r.bytes
				w.Leave(&r.Member)
			}
			t.Logf("%d crossings, at most %d rows, %d B a player and frame, %d snapshots in use again", crossed, most, held/c.players/200, len(w.near.free))
		})
	}
}

// BenchmarkSquads is a state frame for 1,000 players on a map with 2,600 rows, a third of which only one of 250 teams may see.
func BenchmarkSquads(b *testing.B) {
	w := newSteppe(b, game.Interest{Cell: 700, Reach: 500}, 1000, 1600, 250, 1)
	w.fog = true
	frame := func() {
		w.step()
		for _, r := range w.members {
			w.Decide(&r.Member, w.healthy(r), false)
		}
		w.Build(false)
		for _, r := range w.members {
			if r.Decision() != pace.Send {
				w.Missed(&r.Member)
				continue
			}
			out := w.State(&r.Member, nil, nil)
			r.bytes += len(out.Shared[1].Bytes)
			w.Sent(&r.Member, out.Key)
			r.seen = w.tick
		}
	}
	for range 60 {
		frame()
	}
	for b.Loop() {
		frame()
	}
}
