package sim

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

// tally is the game of the matches of each release in testdata, so it must not change. A player scores what they add.
type tally struct {
	Players []tallyPlayer `show:"past"`
	Start   int32
}

type tallyPlayer struct {
	Number uint32  `show:"player"`
	Sum    int32   `show:"all"`
	Name   string  `show:"all"`
	Added  []int32 `show:"own"`
}

type tallySettings struct{ Start int32 }

func (m *tally) Scores(s []game.Score) []game.Score {
	for _, p := range m.Players {
		s = append(s, game.Score{Player: p.Number, Points: p.Sum})
	}
	return s
}

func (m *tally) add(t *structs.Tick, player uint32, n int32) (sum int32, err error) {
	for i := range m.Players {
		if p := &m.Players[i]; p.Number == player {
			p.Sum, p.Added = p.Sum+n, append(p.Added, n)
			sum = p.Sum
		}
	}
	t.Save(player, fmt.Appendf(t.Saved(player), "+%d", n))
	t.Emit("added", n)
	return sum, nil
}

// tallyGames returns tally, which runs in real time, and slow-tally, which hibernates.
func tallyGames() []game.Def {
	rules := structs.Rules[tally]{
		Def: game.Def{Name: "tally", Version: 1, Hz: 10, Seats: 2, Exact: true, Saves: true},
		Settings: structs.Settings(tallySettings{}, func(m *tally, s tallySettings) error {
			m.Start = s.Start
			return nil
		}),
		Join: func(m *tally, _ *structs.Tick, p game.Player) {
			m.Players = append(m.Players, tallyPlayer{Number: p.Number, Sum: m.Start, Name: p.Name})
		},
		Commands: []structs.Handler[tally]{
			structs.Request("add", (*tally).add),
			structs.Command("end", func(m *tally, t *structs.Tick, _ uint32, _ struct{}) error {
				t.End(m.Players[0].Sum)
				return nil
			}),
		},
		Result: int32(0),
	}
	slow := rules
	slow.Def.Name, slow.NextDeadline = "slow-tally", func(*tally) uint32 { return 0 }
	return []game.Def{rules.Game(), slow.Game()}
}

// playTally connects with the tokens of cfg, sends a command every 2 s, and drops the connection. It returns the
// newest resume token.
func playTally(w *simtest.DiskWorld, n *simtest.Node, cfg client.Config, commands ...string) (resume string) {
	w.T.Helper()
	cfg.URL, cfg.Dial, cfg.Log = n.PlayURL(), n.Machine.Dial, slog.New(slog.DiscardHandler)
	ctx, cancel := context.WithCancel(w.T.Context())
	defer cancel()
	s, err := client.PlayConfig(ctx, cfg)
	if err != nil {
		w.T.Fatal(err)
	}
	defer s.Close()
	for _, command := range commands {
		if err := s.Command([]byte(command)); err != nil {
			w.T.Fatal(err)
		}
		time.Sleep(2 * time.Second)
	}
	return s.Place().Resume
}
