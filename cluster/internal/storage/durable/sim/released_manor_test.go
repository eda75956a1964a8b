package sim

import (
	"context"
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// manor is the game of the worlds in testdata/ba55478c, so it must not change. It notes what happens to it.
type manor struct {
	Gold  int32 `show:"all"`
	Notes []string
}

// manorSave is too long for a game without large saves.
type manorSave struct {
	Gold    int32
	Padding string
}

type manorBell struct{ Text string }

var (
	manorOracle = structs.Service[string, string]{Name: "oracle"}
	manorCoach  = structs.Transfer[int32]{Name: "coach"}
	manorNotes  = structs.Method[struct{}, string]{Name: "notes"}
)

func (m *manor) note(format string, args ...any) {
	m.Notes = append(m.Notes, fmt.Sprintf(format, args...))
}

func (m *manor) add(t *structs.Tick, player uint32, gold int32) error {
	save, err := structs.Saved[manorSave](t, player)
	if err != nil {
		return err
	}
	m.Gold += gold
	t.Emit("added", gold)
	return structs.SetSaved(t, player, manorSave{save.Gold + gold, strings.Repeat("x", game.MaxSave)})
}

// manorGames returns manor, whose named matches are worlds, and booth, whose named matches are not.
func manorGames(version uint32, loads ...uint32) []game.Def {
	type tick = structs.Tick
	send := func(m *manor, t *tick, to string, players ...uint32) error {
		manorCoach.Send(t, game.Destination{Name: to}, m.Gold, players...)
		m.Gold = 0
		return nil
	}
	rules := structs.Rules[manor]{
		Def: game.Def{
			Name: "manor", Version: version, Loads: loads, Hz: 10, Seats: 2, Exact: true, Saves: true, LargeSaves: true,
			Worlds: true, Named: func(string) ([]byte, error) { return nil, nil },
		},
		Start: func(m *manor, s game.Setup) error { m.note("%s of version %d", s.Name, version); return nil },
		Commands: []structs.Handler[manor]{
			structs.Command("add", (*manor).add),
			structs.Command("ring", func(_ *manor, t *tick, _ uint32, seconds float64) error {
				t.After(seconds, manorBell{"rung"})
				return nil
			}),
			structs.Command("ask", func(_ *manor, t *tick, _ uint32, question string) error {
				manorOracle.Call(t, question)
				return nil
			}),
			structs.Command("ride", func(m *manor, t *tick, player uint32, to string) error {
				return send(m, t, to, player)
			}),
			structs.Command("mail", func(m *manor, t *tick, _ uint32, to string) error { return send(m, t, to) }),
		},
		Handlers: []structs.Handler[manor]{
			structs.Timer(func(m *manor, _ *tick, b manorBell) { m.note("%s", b.Text) }),
			structs.Answer(manorOracle, func(m *manor, _ *tick, question, answer string, err error) error {
				m.note("%s: %s", question, answer)
				return err
			}),
			structs.Arrival(manorCoach, func(m *manor, _ *tick, gold int32, a game.Arrival) {
				m.Gold += gold
				m.note("%d from %s with %d", gold, a.From.Name, len(a.Players))
			}),
			structs.Outcome(manorCoach, func(m *manor, _ *tick, gold int32, r game.TransferResult) {
				m.note("sent %d: %v", gold, r.Err)
			}),
			structs.Handle(manorNotes, func(m *manor, _ *tick, _ struct{}) (string, error) {
				return fmt.Sprintf("%d gold|%s", m.Gold, strings.Join(m.Notes, "|")), nil
			}),
		},
	}
	booth := rules
	booth.Def.Name, booth.Def.Worlds, booth.Def.Saves, booth.Def.LargeSaves = "booth", false, false, false
	return []game.Def{rules.Game(), booth.Game()}
}

// manorServices returns the service of manor. Without an answer, its calls stay pending.
func manorServices(answer string) []cluster.Service {
	return []cluster.Service{cluster.Serve(manorOracle,
		func(ctx context.Context, _ cluster.Call, _ string) (string, error) {
			if answer == "" {
				<-ctx.Done()
			}
			return answer, ctx.Err()
		})}
}
