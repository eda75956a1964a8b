package gametest_test

import (
	"fmt"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/loop"
)

// witness is a game that asks random things of its host, and writes down all that it sees.
type witness struct {
	lines *[]string
	tick  uint32
	last  uint32 // highest player number
}

// awaitingWitness lets a player wait for each call.
type awaitingWitness struct{ *witness }

func (awaitingWitness) AwaitedBy(call game.Call) uint32 { return uint32(call.Note[0]) }

func witnessDef(lines *[]string, every int, intermission, awaits bool) game.Def {
	return game.Def{
		Name: "witness", Version: 1, Hz: 20, Every: every, Seats: 200, Intermission: intermission,
		Lineup: true, Saves: true, Clock: true, Services: []string{"shop"}, Arrivals: []string{"door"},
		Kinds: []game.Kind{{Name: "dot", Past: true, Fields: []game.Field{{Name: "x", Bits: 20, Linear: true}}}},
		New: func(s game.Setup) (game.Match, error) {
			w := &witness{lines: lines}
			w.note("setup", s)
			if awaits {
				return awaitingWitness{w}, nil
			}
			return w, nil
		},
	}
}

func (w *witness) note(what string, values ...any) {
	*w.lines = append(*w.lines, fmt.Sprintf("%s %+v", what, values))
}

func (w *witness) Step(t *game.Tick) {
	if sim, ok := t.Host.(*gametest.Sim); ok && t.N%2 == 0 { // as under overtime dev and in a replay
		t.Host = loop.HostProxy{To: func() game.Host { return sim }}
	}
	host := t.Host.(hosting.Host)
	fields := *t
	fields.Host, fields.Rand, fields.Clock = nil, nil, game.Clock{}
	w.note("tick", fields, t.Now(), t.Rand.Uint64(), host.SawByKeyOnly())
	w.note("lineup", t.Lineup())
	w.tick = t.N
	for _, p := range t.Players {
		w.last = max(w.last, p.Number)
	}
	for i := range t.Invocations {
		t.Invocations[i].Reply = make([]byte, game.MaxCallData+t.Rand.IntN(2))
	}
	for _, e := range t.Events {
		t.Save(e.Player, fmt.Appendf(nil, "[%d]", t.N))
	}
	for range 3 {
		w.act(t, 2+uint32(t.Rand.IntN(int(w.last)+1)))
	}
	for n := range w.last + 3 {
		w.note("player", n, t.Player(n), host.Leaver(n), t.Inputs(n), string(t.Saved(n)), host.SaveIsLater(n))
		w.note("saw", n, slices.Clone(t.Saw(n, 1)), host.SawAt(n, 1, t.N-min(t.N, 3)))
	}
}

// act does one thing to a player, who may not exist.
func (w *witness) act(t *game.Tick, player uint32) {
	switch t.Rand.IntN(14) {
	case 0:
		t.Kick(player, "out")
	case 1:
		t.SetTeam(player, uint32(t.Rand.IntN(3)))
	case 2:
		t.Save(player, []byte(strings.Repeat("1", t.Rand.IntN(3))))
	case 3:
		w.note("id", t.NewID())
	case 4, 5, 6:
		service := []string{"shop", "shop", "unknown"}[t.Rand.IntN(3)]
		call := game.Call{Service: service, Request: fmt.Append(nil, t.N), Note: []byte{byte(player)}}
		call.Timeout = uint32(t.Rand.IntN(6))
		w.note("call", t.Call(call))
	case 7:
		to := game.Destination{Game: "witness", Name: "other"}
		w.note("transfer", t.Transfer(game.Transfer{Kind: "door", To: to, Players: []uint32{player}}))
	case 8:
		data := []string{"", "1", "{"}[t.Rand.IntN(3)]
		for range t.Rand.IntN(2 * game.MaxEmits) {
			t.Emit("event", []byte(data))
		}
	case 9:
		if t.Rand.Chance(1, 4) && !t.Intermission {
			t.End([]byte("{}"))
		}
	case 10:
		t.FinalScore(player, 1)
		t.SetAbsent(player, t.N%2 == 0)
	}
}

func (w *witness) Rows(r *game.Rows)    { r.Add(game.All, 1, 0, int32(w.tick*w.tick)) }
func (w *witness) Save(b []byte) []byte { return fmt.Append(b, w.tick, w.last) }

func (w *witness) Load(b []byte) error {
	_, err := fmt.Sscan(string(b), &w.tick, &w.last)
	return err
}
