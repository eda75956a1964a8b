package main

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

const (
	randomSeeds  = 6
	randomFrames = 500
	textIDs      = 12
)

var randomKinds = []game.Kind{
	{Name: "thing", Fields: []game.Field{
		{Name: "n", Bits: 8},
		{Name: "x", Bits: 20, Signed: true, Linear: true, Jump: 50},
		{Name: "turn", Bits: 4, Wrap: true, Linear: true},
		{Name: "aim", Bits: 8, Wrap: true},
	}},
	{Name: "sign", Fields: []game.Field{{Name: "big", Bits: 32}, {Name: "says", Bits: 32, Text: true}}},
}

type address struct {
	channel game.Channel
	id      uint32
}

type row struct {
	kind          uint8
	values        [4]int32
	speed         int32
	displacements [4]int32
}

// world is a match with random edits, and the plain model of what its client has.
type world struct {
	*server
	random   *rand.Rand
	ids      int
	live     map[address]row
	previous map[address]row // live, one state frame ago
	texts    map[int32]string

	client    map[address]row
	stale     map[game.Channel]bool // the client waits for a keyframe
	skip      int                   // state frames that are not sent
	quiet     bool
	quietFrom uint32 // the frame that the client last received, if the match was quiet then
}

func randomTraces() map[string][]step {
	traces := map[string][]step{}
	for seed := range uint64(randomSeeds) {
		w := &world{
			server: newServer(randomKinds, 1+uint32(seed%2)), random: rand.New(rand.NewPCG(seed, 0)),
			ids: []int{8, 30, 240}[seed%3], live: map[address]row{}, texts: map[int32]string{},
			client: map[address]row{}, stale: map[game.Channel]bool{},
		}
		for range w.ids / 2 {
			w.live[w.address()] = w.row()
		}
		for range randomFrames {
			w.advance()
		}
		traces[fmt.Sprint("seed-", seed)] = w.steps
	}
	return traces
}

func (w *world) oneIn(n int) bool { return w.random.IntN(n) == 0 }

func (w *world) address() address {
	return address{channels[min(w.random.IntN(4), 2)], uint32(w.random.IntN(w.ids))}
}

func (w *world) row() row {
	if w.oneIn(4) {
		return row{kind: 1, values: [4]int32{int32(w.random.Uint32()), w.random.Int32N(textIDs)}}
	}
	return row{values: [4]int32{w.random.Int32N(player), w.random.Int32N(1000), w.random.Int32N(16), 0}}
}

func sorted(rows map[address]row) []address {
	return slices.SortedFunc(maps.Keys(rows), func(a, b address) int {
		return cmp.Or(cmp.Compare(a.id, b.id), cmp.Compare(a.channel, b.channel))
	})
}

func (w *world) advance() {
	w.begin()
	w.previous = maps.Clone(w.live)
	for range w.random.IntN(3) * w.random.IntN(4) {
		w.edit()
	}
	if len(w.steps) == 1 || (w.skip == 0 && w.oneIn(50)) {
		w.connect()
	}
	w.move()
	w.build()
	switch {
	case w.step().Welcome:
		w.deliver()
	case w.skip > 0:
		w.skip--
	case w.oneIn(12):
		w.skip = w.random.IntN(4)
	default:
		w.disturb()
		w.deliver()
	}
}

func (w *world) edit() {
	all := sorted(w.live)
	if len(all) == 0 || (len(all) < w.ids && w.oneIn(4)) {
		w.live[w.address()] = w.row() // possibly under an id that is in use, here or in another channel
		return
	}
	at := all[w.random.IntN(len(all))]
	r := w.live[at]
	delete(w.live, at)
	switch choice := w.random.IntN(8); {
	case choice == 0:
		return
	case choice == 1:
		at.channel = w.address().channel
	case r.kind == 1:
		r.values[w.random.IntN(2)] = w.random.Int32N(textIDs)
	case choice == 2:
		r.values[1] += 500 // a teleport
	case choice == 3:
		r.values[3] = w.random.Int32N(256)
	case choice == 4:
		w.claim(&r, at)
	default:
		r.speed = (w.random.Int32N(17) - 8) * w.random.Int32N(2)
	}
	w.live[at] = r
}

// claim makes a thing the only one of the player, or leaves the player without one.
func (w *world) claim(r *row, at address) {
	for other, o := range w.live {
		if o.kind == 0 && o.values[0] == player {
			o.values[0] = 0
			w.live[other] = o
		}
	}
	r.values[0] = 0
	if at.channel == game.All {
		r.values[0] = player
	}
}

// move moves the things, derives the displacements, and adds all rows to the state frame.
func (w *world) move() {
	for at, r := range w.live {
		r.displacements = [4]int32{}
		if r.kind == 0 {
			r.values[1] += r.speed
			r.values[2] = (r.values[2] + r.speed) & 15
		}
		if old, ok := w.previous[at]; ok && old.kind == 0 && r.kind == 0 {
			if d := r.values[1] - old.values[1]; max(d, -d) <= randomKinds[0].Fields[1].Jump {
				r.displacements[1] = d
			}
			r.displacements[2] = (r.values[2] - old.values[2]) << 28 >> 28
		}
		w.live[at] = r
		w.rows.Add(at.channel, at.id, r.kind, r.values[:len(randomKinds[r.kind].Fields)]...)
	}
}

// connect resumes, or fails over to a node that is some frames behind and numbers the texts differently.
func (w *world) connect() {
	maps.DeleteFunc(w.sent, func(c game.Channel, _ *delta.Snapshot) bool { return c != game.All || w.stale[c] })
	if w.oneIn(2) {
		w.epoch++
		w.frame -= uint32(w.random.IntN(6))
		w.previous = nil
		clear(w.built)
		clear(w.sent)
		w.renumberTexts()
	}
	w.welcome()
	w.quiet, w.quietFrom = false, 0
	for _, id := range slices.Sorted(maps.Keys(w.texts)) {
		if w.oneIn(10) {
			delete(w.texts, id)
		} else {
			w.define(id, w.texts[id])
		}
	}
}

func (w *world) renumberTexts() {
	next := func(id int32) int32 { return min(id, 1) * (id%(textIDs-1) + 1) } // 0 stays
	texts := map[int32]string{}
	for id, text := range w.texts {
		texts[next(id)] = text
	}
	w.texts = texts
	for at, r := range w.live {
		if r.kind == 1 {
			r.values[1] = next(r.values[1])
			w.live[at] = r
		}
	}
}

func (w *world) define(id int32, text string) {
	w.texts[id] = text
	w.send(w.writer.Texts([]schema.Text{{ID: uint32(id), Text: text}}))
}

// disturb sends texts, starts or ends a quiet time, and chooses keyframes.
func (w *world) disturb() {
	if w.oneIn(5) {
		w.define(1+w.random.Int32N(textIDs-1), fmt.Sprint("text ", w.random.IntN(20)))
	}
	if w.oneIn(30) {
		w.quiet = !w.quiet
		w.send(w.writer.Quiet(map[bool]uint16{true: 1000}[w.quiet]))
	}
	if w.oneIn(40) || (len(w.stale) > 0 && w.oneIn(3)) {
		clear(w.sent)
	}
}

// deliver sends the frames, and notes what the client then has.
func (w *world) deliver() {
	restart := w.step().Welcome || w.sent[game.All] == nil
	for _, c := range channels {
		switch {
		case restart && c != game.All && w.oneIn(5): // the channel is no longer the player's
			maps.DeleteFunc(w.client, func(at address, _ row) bool { return at.channel == c })
			delete(w.stale, c)
		case w.sent[c] != nil && (w.stale[c] || w.stale[game.All]):
		case w.sent[c] != nil && !restart && w.oneIn(60):
			w.sendBadFrame(c)
			w.stale[c] = true
		case w.sent[c] != nil || restart || !w.stale[game.All]:
			w.sendFrame(c)
			delete(w.stale, c)
			maps.DeleteFunc(w.client, func(at address, _ row) bool { return at.channel == c })
			for at, r := range w.live {
				if at.channel == c {
					w.client[at] = r
				}
			}
		}
	}
	if !w.stale[game.All] {
		w.record()
	}
}

func (w *world) record() {
	s := w.step()
	s.Tick, s.Held = w.tick(), w.quietFrom != 0 && w.frame > w.quietFrom+1
	w.quietFrom = 0
	if w.quiet {
		w.quietFrom = w.frame
	}
	ranks := map[[2]uint32]int{}
	for _, at := range sorted(w.client) {
		r := w.client[at]
		values := []any{r.values[0], r.values[1], r.values[2], r.values[3]}
		if r.kind == 1 {
			values = []any{uint32(r.values[0]), w.texts[r.values[1]]}
		}
		same := [2]uint32{uint32(r.kind), at.id}
		s.Rows = append(s.Rows, result{r.kind, at.id, ranks[same], values, r.displacements[:len(values)]})
		ranks[same]++
	}
}
