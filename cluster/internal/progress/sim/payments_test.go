package sim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// In a stall, players start with 100 steps, and the first gives 10 to "gb".
var payStall = structs.Method[struct{}, bool]{Name: "pay"}

// stall returns the game. style says how it names the payer, or when it refunds.
func stall(style string) game.Def {
	type tick = structs.Tick
	style, crowded := strings.CutPrefix(style, "crowded ")
	steps, rules := structs.Grant[int32]{Name: "steps"}, new(fairWorld).rules()
	rules.Def = game.Def{Name: "stall", Version: 1, Hz: 5, Seats: 8, SeatHold: 5, Exact: true, Saves: true,
		Named: func(string) ([]byte, error) { return nil, nil }}
	rules.Commands = nil
	rules.Join = func(m *fair, _ *tick, p game.Player) {
		m.Guests = append(m.Guests, fairGuest{p.Number, bag{Steps: 100}})
	}
	rules.Handlers = []structs.Handler[fair]{
		structs.PlayerSave((*fair).bag),
		structs.Receive(steps, func(m *fair, _ *tick, player uint32, n int32) error {
			m.bag(player).Steps += n
			return nil
		}),
		structs.Handle(fillBags, func(m *fair, _ *tick, full bool) (bool, error) {
			m.Guests[0].Bag.Full = full
			return true, nil
		}),
		structs.Handle(payStall, func(m *fair, t *tick, _ struct{}) (bool, error) {
			m.Asked = m.Guests[0].Number
			for k := 0; crowded && k < game.MaxPendingWrites; k++ {
				steps.SendFrom(t, "", "no such player", 0)
			}
			if style == "joint" {
				m.Guests[1].Bag.Steps -= 5
			}
			if style == "unnamed" || style == "joint" { // no save loses all of it, so it has payers but no sender
				m.Guests[0].Bag.Steps -= 5
				steps.Send(t, "gb", 10)
			} else {
				m.Guests[0].Bag.Steps -= 10
				steps.SendFrom(t, "ga", "gb", 10)
			}
			return true, nil
		}),
	}
	if !crowded { // with this handler, a grant is refused instead of queued
		outcome := structs.GrantOutcome(steps, func(m *fair, _ *tick, _ string, n int32, err error) {
			refund := errors.Is(err, game.ErrCallRefused) || err != nil && style == "refund"
			if b := m.bag(m.Asked); b != nil && refund {
				b.Steps += n
			}
		})
		rules.Handlers = append(rules.Handlers, outcome)
	}
	return rules.Game()
}

// A player with two tabs pays in the first.
func TestSimPaymentStandsOrFallsWithItsGrant(t *testing.T) {
	for _, style := range []string{"named", "unnamed", "refund"} {
		for _, c := range []struct {
			steps []string
			given bool
		}{
			{[]string{"pay", "close1", "close2"}, false},
			{[]string{"pay", "close2", "change1", "close1"}, false},
			{[]string{"close2", "pay", "close1"}, true},
			{[]string{"change2", "pay", "change2", "close2", "change1", "close1"}, false},
			{[]string{"pay", "kill", "close1", "close2"}, false},
			{[]string{"outage", "pay", "close1", "kill", "mend", "close2"}, false},
		} {
			t.Run(fmt.Sprint(style, c.steps), func(t *testing.T) {
				simtest.Seeds(t, 1, func(sim *simtest.World) {
					want := [2]int32{100, 100}
					if c.given {
						want = [2]int32{90, 110}
						if style == "unnamed" {
							want[0] = 95
						}
					}
					if got := payWithTwoTabs(sim, style, c.steps); got != want {
						sim.T.Errorf("the players have %v, want %v", got, want)
					}
				})
			})
		}
	}
}

func payWithTwoTabs(sim *simtest.World, style string, steps []string) (balances [2]int32) {
	nodes := 1
	if slices.Contains(steps, "kill") {
		nodes = 3
	}
	w := openFair(sim, nodes, false, func(c *cluster.Config) { c.Games = append(slices.Clip(c.Games), stall(style)) })
	tab1, first := w.Stay("ga", "stall", "north")
	w.Stay("gb", "stall", "north")
	askFair(w, first, fillBags, true)
	tab2, second := w.Stay("ga", "stall", "south")
	time.Sleep(time.Second)
	full := true
	for _, step := range steps {
		switch step {
		case "pay":
			askFair(w, first, payStall, struct{}{})
		case "change1":
			askFair(w, first, fillBags, false)
		case "change2": // the second time, back to what the first tab has loaded
			full = !full
			askFair(w, second, fillBags, full)
		case "close1":
			w.leave(tab1)
		case "close2":
			w.leave(tab2)
		case "outage", "mend":
			w.SetDatabase(func() { w.Outage = step == "outage" })
		case "kill":
			alive := w.Alive()
			w.Kill(alive[slices.IndexFunc(alive, func(n *simtest.Node) bool {
				return n.Host.Get(*first.Match.Load()) != nil
			})])
		}
		w.Endure(12 * time.Second) // more than between two writes of a save
	}
	for k, player := range []string{"ga", "gb"} {
		b, err := cluster.ReadSave[bag](context.Background(), w.node(), player, "stall")
		if err != nil {
			w.T.Fatal(err)
		}
		balances[k] = b.Steps
	}
	return balances
}

// The grant is sent while the match has as many on their way as it may.
func TestSimQueuedGrantStandsOrFallsWithItsPayment(t *testing.T) {
	for _, c := range []struct {
		style string
		steps []string
		want  [2]int32
	}{
		{"crowded named", []string{"change2", "pay", "close1", "close2"}, [2]int32{100, 100}},
		{"crowded unnamed", []string{"change2", "pay", "close1", "close2"}, [2]int32{100, 100}},
		{"crowded unnamed", []string{"close2", "pay", "close1"}, [2]int32{95, 110}},
	} {
		t.Run(fmt.Sprint(c.style, c.steps), func(t *testing.T) {
			if testing.Short() && c.steps[0] == "change2" {
				t.Skip("each of 4,096 grants tries to write the save")
			}
			simtest.Seeds(t, 1, func(sim *simtest.World) {
				if got := payWithTwoTabs(sim, c.style, c.steps); got != c.want {
					sim.T.Errorf("the players have %v, want %v", got, c.want)
				}
			})
		})
	}
}

// This is a limit that SURVIVAL.md states: "gb" has paid for a grant that fails because of "ga". Nothing is duplicated.
func TestSimJointGrantFailsWithOnePayer(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		if got := payWithTwoTabs(sim, "joint", []string{"pay", "close1", "close2"}); got != [2]int32{100, 95} {
			sim.T.Errorf("the players have %v", got)
		}
	})
}
