package loop

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// The game is asked about a spectator whose join it has not seen yet.
func TestPanicInViewpointCostsOnlyThatViewpoint(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var log bytes.Buffer
		m, _ := startTest(t, func(c *Config) {
			c.Format, c.Log = journal.Latest(), slog.New(slog.NewTextHandler(&log, nil))
			c.Game.Viewpoint = func(_ game.Match, p game.Player, _ game.Viewpoint) game.Viewpoint {
				if p.Spectator {
					panic("unknown spectator")
				}
				return game.Viewpoint{Team: 2}
			}
		})
		a := spectator("coach")
		a.Who.Watch.Team = 1
		coach, player := enter(t, m, "coach", a), enter(t, m, "a", who("a"))
		stop(m)
		if m.lenses.of(coach.seat.Player.Number) != nil || m.lenses.of(player.seat.Player.Number) == nil {
			t.Errorf("lenses %+v, want only the player's", m.lenses)
		}
		if n := strings.Count(log.String(), "unknown spectator"); n != 1 {
			t.Errorf("the panic is logged %d times", n)
		}
	})
}

// whispers sends each player a message, and some to each team.
type whispers struct{ diary }

func (whispers) Step(t *game.Tick) {
	for i, p := range t.Players {
		if t.Send(game.Own(p.Number), fmt.Append(nil, "to ", p.Number)); i < 8 {
			t.Send(game.Team(p.Team), fmt.Append(nil, "from ", p.Number))
		}
	}
}

// A recorded match in which half of the players have their team's viewpoint.
func BenchmarkViewpoints(b *testing.B) {
	for _, seats := range []int{10, 1000} {
		b.Run(fmt.Sprint(seats), func(b *testing.B) {
			def := game.Def{Name: "whispers", Version: 1, MostSeats: game.MostSeats}
			def.New = func(game.Setup) (game.Match, error) { return whispers{}, nil }
			def.Viewpoint = func(_ game.Match, p game.Player, _ game.Viewpoint) game.Viewpoint {
				return game.Viewpoint{Team: p.Team * (p.Number / 2 % 2)}
			}
			c, err := NewCore(def, journal.Header{
				Game: def.Name, Version: 1, Hz: 30, Every: 1, Seats: seats, Format: journal.Latest(),
			})
			if err != nil {
				b.Fatal(err)
			}
			for n := range uint32(seats) {
				c.players = append(c.players, &player{number: n + 1, online: true, who: journal.Join{Team: 1 + n%2}})
			}
			m := &Match{core: c, tap: new(tap)}
			for b.Loop() {
				if err := c.Apply(&journal.Record{Tick: c.tick + 1}); err != nil {
					b.Fatal(err)
				}
				m.tap.collect(c)
				m.addViews(nil)
				for _, p := range c.players {
					c.acknowledge(p, p.out.next)
				}
			}
		})
	}
}

func TestSpectatorResumesAtTheirViewpointAfterAFailover(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, s := startTest(t, func(c *Config) { c.Format = journal.Latest() })
		a := spectator("referee")
		a.Who.Watch.Player = "a"
		player, referee := enter(t, m, "a", who("a")), enter(t, m, "referee", a)
		var state []byte
		ok(t, m.Look(func(uint32, game.Match) { state = m.core.Save() }))
		core, err := Upgrade(s.cfg.Game, m.Header(), state)
		ok(t, err)
		next, err := Continue(m.Config(), core, &sink{t: t, cfg: s.cfg, began: s.began})
		ok(t, err)
		defer stop(next)
		number := enter(t, next, "again", resume(referee)).seat.Player.Number
		stop(next)
		if lens := next.lenses.of(number); lens == nil || lens.Shows.Player != player.seat.Player.Number {
			t.Errorf("the referee has the lens %+v", lens)
		}
	})
}
