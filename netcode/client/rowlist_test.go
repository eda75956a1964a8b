package client

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

var editedKinds = []game.Kind{
	{Name: "ship", Fields: []game.Field{{Name: "x", Bits: 16, Linear: true}, {Name: "aim", Bits: 16}}},
	{Name: "sign", Fields: []game.Field{
		{Name: "text", Bits: 32, Text: true}, {Name: "n", Bits: 16}, {Name: "m", Bits: 8},
	}},
}

// editedWorld is a server whose rows are edited at random, and the state of its client.
type editedWorld struct {
	t        *testing.T
	random   *rand.Rand
	ids      int
	channels []game.Channel // All comes last
	rows     []map[uint32][]int32
	rings    []*delta.Ring
	state    *delta.State
	tick     uint32
	sent     uint32
}

func newEditedWorld(t *testing.T, seed uint64, ids int) *editedWorld {
	w := &editedWorld{t: t, random: rand.New(rand.NewPCG(seed, 0)), ids: ids}
	tables, err := delta.NewTables(editedKinds)
	if err == nil {
		w.state, err = delta.NewState(editedKinds, 1)
	}
	if err != nil {
		t.Fatal(err)
	}
	w.channels = []game.Channel{game.Own(1), game.Team(1), game.All}
	for _, c := range w.channels {
		w.rows, w.rings = append(w.rows, map[uint32][]int32{}), append(w.rings, delta.NewRing(tables, c, 8))
	}
	return w
}

// step plays one tick. The kind of a row follows from its number of values.
func (w *editedWorld) step() {
	for range w.random.IntN(5) {
		rows, first := w.rows[min(2, w.random.IntN(6))], w.random.IntN(w.ids)
		remove, count := w.random.IntN(3) == 0, 1
		if w.random.IntN(8) == 0 {
			count = w.random.IntN(w.ids / 2)
		}
		for id := uint32(first); id < uint32(first+count); id++ {
			if delete(rows, id); !remove {
				rows[id] = []int32{w.random.Int32N(9), w.random.Int32N(99), 1}[:2+w.random.IntN(2)]
			}
		}
	}
	w.tick++
	all := game.NewRows(editedKinds)
	for i, c := range w.channels {
		for id, values := range w.rows[i] {
			copy(all.Put(c, id, uint8(len(values)-2)), values)
		}
	}
	all.Sort()
	for i, c := range w.channels {
		w.rings[i].Add(w.tick, w.tick, all.Channel(c), all)
	}
}

// deliver brings the client to the present tick, now and then by a keyframe or on a new connection.
func (w *editedWorld) deliver() {
	keyframe, resumed := w.sent == 0 || w.random.IntN(30) == 0, w.sent == 0 || w.random.IntN(30) == 0
	if resumed {
		w.state.Resumed()
		w.state.ForgetTexts()
		for n := range int32(9) {
			w.state.SetText(n, fmt.Sprint(n, " since ", w.tick))
		}
	}
	var encoder delta.Encoder
	for i, c := range w.channels {
		base, now := w.rings[i].At(w.sent), w.rings[i].At(w.tick)
		if keyframe || resumed && c != game.All {
			base = nil
		} else if c != game.All && delta.Predicted(base, now) {
			continue
		}
		m, err := schema.VerifyServer(encoder.Encode(base, now, delta.Options{FullHash: true}))
		if err == nil {
			_, err = w.state.Apply(&m)
		}
		if err != nil {
			w.t.Fatalf("tick %d: %v", w.tick, err)
		}
	}
	w.sent = w.tick
}

// want lists the server's rows of a kind as describe does.
func (w *editedWorld) want(kind int) (lines []string) {
	var rows []Row
	wire := delta.KindsToWire(editedKinds)
	for _, channel := range slices.Backward(w.rows) {
		for _, id := range slices.Sorted(maps.Keys(channel)) {
			if len(channel[id])-2 == kind {
				rows = append(rows, copyRow(w.state, &wire[kind], id, channel[id]))
			}
		}
	}
	slices.SortStableFunc(rows, func(a, b Row) int { return cmp.Compare(a.ID, b.ID) })
	return describe(rows)
}

func describe(rows []Row) (lines []string) {
	for _, r := range rows {
		lines = append(lines, fmt.Sprint(r.ID, r.Get("x"), r.Get("aim"), r.Get("n"), r.Text("text")))
	}
	return lines
}

// A picture of states that share their rows shows the server's rows, and the same as one of whole copies.
func TestSharedStatesEqualCopies(t *testing.T) {
	for seed := range uint64(8) {
		w := newEditedWorld(t, seed, []int{12, 300}[seed%2])
		welcome := &schema.Welcome{Hz: 30, Every: 1, Kinds: delta.KindsToWire(editedKinds)}
		shared := picture{smooth: map[string]map[string]bool{"ship": {"aim": true}}}
		shared.start(welcome)
		plain := shared
		var newest state
		var handed []Row
		var described []string
		for range 80 {
			for w.step(); w.random.IntN(6) == 0 && w.tick-w.sent < 5; { // frames are lost
				w.step()
			}
			if w.deliver(); w.random.IntN(8) == 0 {
				continue // the handler does not see every frame
			}
			changes, known := w.state.Changes()
			newest = newest.after(w.state, welcome.Kinds, changes, known)
			shared.push(newest, 0)
			plain.push(copyState(w.state, welcome.Kinds), 0)
			shared.at = float64(w.tick) + 1 - 4*w.random.Float64()
			plain.at = shared.at
			if !slices.Equal(describe(handed), described) {
				t.Fatalf("seed %d, tick %d: rows have changed after they were handed out", seed, w.tick)
			}
			for k, kind := range editedKinds {
				if got, want := describe(slices.Concat(newest.kinds[k]...)), w.want(k); !slices.Equal(got, want) {
					t.Fatalf("seed %d, tick %d: newest rows %q, want %q", seed, w.tick, got, want)
				}
				handed = shared.rows(nil, kind.Name)
				described = describe(handed)
				if want := describe(plain.rows(nil, kind.Name)); !slices.Equal(described, want) {
					t.Fatalf("seed %d, tick %d: rows on screen %q, want %q", seed, w.tick, described, want)
				}
			}
		}
	}
}

func TestStatesShareWhatRests(t *testing.T) {
	w := newEditedWorld(t, 1, 4)
	for id := range uint32(5000) {
		w.rows[2][100+id] = []int32{1, 2}
	}
	kinds := delta.KindsToWire(editedKinds)
	var before, after state
	for range 3 {
		w.step()
		w.deliver()
		changes, known := w.state.Changes()
		before, after = after, after.after(w.state, kinds, changes, known)
	}
	earlier, copied := cursor{before.kinds[0]}, 0
	for _, chunk := range after.kinds[0] {
		if !earlier.shares(chunk) {
			copied += len(chunk)
		}
	}
	if copied > 2*chunkRows || after.kinds[0].len() < 5000 {
		t.Errorf("%d of %d rows were copied", copied, after.kinds[0].len())
	}
}

func TestReplacedTextReachesRestingRows(t *testing.T) {
	w := newEditedWorld(t, 1, 4)
	w.rows[2][100] = []int32{3, 0, 0}
	kinds := delta.KindsToWire(editedKinds)
	var newest state
	for i := range 10 {
		w.step()
		w.deliver()
		want := fmt.Sprint("text ", i)
		w.state.SetText(3, want)
		changes, known := w.state.Changes()
		newest = newest.after(w.state, kinds, changes, known)
		signs := slices.Concat(newest.kinds[1]...)
		if got := signs[len(signs)-1].Text("text"); got != want {
			t.Fatalf("tick %d: the sign says %q, want %q", w.tick, got, want)
		}
	}
}
