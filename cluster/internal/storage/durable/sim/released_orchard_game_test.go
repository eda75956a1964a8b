package sim

import (
	"context"
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// orchard is the game of the worlds in testdata/b0b1f30e, so it must not change. T has the fields that differ between
// its versions.
type orchard[T any] struct {
	Apples  int32 `show:"all"`
	Notes   []string
	Tree    T
	Blight  bool   // Step of version 1 panics
	Padding string // makes the state large enough for checkpoints as differences
}

type orchardSave[T any] struct {
	Apples int32
	Tree   T
}

type (
	wildTree    struct{ Height int32 }
	graftedTree struct{ Height, Grafts int32 }

	orchardRipen struct{ Planted game.Time }
	orchardBloom struct{ Text string }
)

var (
	orchardCrate   = structs.Grant[int32]{Name: "crate"}
	orchardNursery = structs.Service[string, string]{Name: "nursery"}
	orchardNotes   = structs.Method[struct{}, string]{Name: "notes"}
)

func (m *orchard[T]) note(format string, args ...any) {
	m.Notes = append(m.Notes, fmt.Sprintf(format, args...))
}

func (m *orchard[T]) pick(t *structs.Tick, player uint32, apples int32) error {
	save, err := structs.Saved[orchardSave[T]](t, player)
	if err != nil {
		return err
	}
	m.Apples, save.Apples = m.Apples+apples, save.Apples+apples
	t.Emit("picked", apples)
	return structs.SetSaved(t, player, save)
}

func orchardRules[T any](version uint32, loads ...uint32) structs.Rules[orchard[T]] {
	type state = orchard[T]
	type tick = structs.Tick
	return structs.Rules[state]{
		Def: game.Def{
			Name: "orchard", Version: version, Loads: loads, Hz: 10, Seats: 2, Exact: true, Saves: true, Clock: true,
			Worlds: true, Named: func(string) ([]byte, error) { return nil, nil },
		},
		Step: func(m *state, _ *tick) {
			if m.Blight && version == 1 && len(m.Notes) > 0 {
				panic("blight")
			} else if m.Blight && len(m.Notes) == 0 {
				m.note("blighted")
			}
		},
		Commands: []structs.Handler[state]{
			structs.Command("pick", (*state).pick),
			structs.Command("plant", func(m *state, t *tick, _ uint32, minutes game.Time) error {
				m.Padding = strings.Repeat("x", 17<<10)
				t.At(t.Now()+minutes*game.Minute, orchardRipen{t.Now()})
				return nil
			}),
			structs.Command("give", func(_ *state, t *tick, player uint32, to string) error {
				orchardCrate.Send(t, to, 300)
				t.AddPoints("generous", t.Player(player).ID, 3)
				return nil
			}),
			structs.Command("blight", func(m *state, _ *tick, _ uint32, _ struct{}) error {
				m.Blight = true
				return nil
			}),
		},
		Handlers: []structs.Handler[state]{
			structs.Timer(func(m *state, t *tick, r orchardRipen) {
				m.note("ripe after %d minutes", (t.Now()-r.Planted)/game.Minute)
			}),
			structs.Receive(orchardCrate, (*state).pick),
			structs.GrantOutcome(orchardCrate, func(m *state, _ *tick, to string, apples int32, err error) {
				m.note("gave %s %d: %v", to, apples, err)
			}),
			structs.Handle(orchardNotes, func(m *state, _ *tick, _ struct{}) (string, error) {
				first := fmt.Sprintf("%d apples %v", m.Apples, m.Tree)
				return strings.Join(append([]string{first}, m.Notes...), "|"), nil
			}),
		},
	}
}

// orchardGame returns version 1 or 2. Version 2 adds a migration, a field, a timer and a call.
func orchardGame(version uint32) game.Def {
	if version == 1 {
		return orchardRules[wildTree](1).Game()
	}
	type state = orchard[graftedTree]
	rules := orchardRules[graftedTree](2, 1)
	graft := func(m *state, t *structs.Tick, player uint32, _ struct{}) error {
		save, err := structs.Saved[orchardSave[graftedTree]](t, player)
		if err != nil {
			return err
		}
		m.Tree.Grafts, save.Tree.Grafts = 4, 5
		t.After(60, orchardBloom{"bloomed"})
		orchardNursery.Call(t, "scion")
		return structs.SetSaved(t, player, save)
	}
	rules.Commands = append(rules.Commands, structs.Command("graft", graft))
	rules.Handlers = append(rules.Handlers,
		structs.Migration(2, func(m *state, _ *structs.Tick, _ game.Migration) { m.Tree.Height++ }),
		structs.Timer(func(m *state, _ *structs.Tick, b orchardBloom) { m.note("%s", b.Text) }),
		structs.Answer(orchardNursery, func(m *state, _ *structs.Tick, question, answer string, err error) error {
			m.note("%s: %s", question, answer)
			return err
		}))
	return rules.Game()
}

// orchardServices returns the service of orchard. Without an answer, its calls stay pending.
func orchardServices(answer string) []cluster.Service {
	return []cluster.Service{cluster.Serve(orchardNursery, func(ctx context.Context, _ cluster.Call,
		_ string) (string, error) {
		if answer == "" {
			<-ctx.Done()
		}
		return answer, ctx.Err()
	})}
}
