package sim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/nodes/link"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// In a stall, players start with 100 steps, and the first gives 10 to "gb".
var payStall = structs.Method[struct{}, bool]{Name: "pay"}

// stall returns the game. style says how it names the payer, or when it refunds. It may end with " to " and another
// recipient, for a grant with Refund.
func stall(style string) game.Def {
	type tick = structs.Tick
	style, shared := strings.CutPrefix(style, "shared ")
	style, crowded := strings.CutPrefix(style, "crowded ")
	style, to, refund := strings.Cut(style, " to ")
	steps, rules := structs.Grant[int32]{Name: "steps", Refund: refund}, new(fairWorld).rules()
	rules.Def = game.Def{Name: "stall", Version: 1, Hz: 5, Seats: 8, SeatHold: 5, Exact: true, Saves: true,
		Named: func(string) ([]byte, error) { return nil, nil }}
	rules.Commands = nil
	if shared {
		rules.NextDeadline = neverIdle
	}
	if style == "hungry" || style == "closed" { // the save changes in every tick
		steps.Refund = true
		rules.Step = func(m *fair, t *tick) {
			if b := m.bag(m.Asked); b != nil {
				b.Tokens = []int32{int32(t.Tick.N)}
			}
		}
	}
	rules.Join = func(m *fair, _ *tick, p game.Player) {
		m.Guests = append(m.Guests, &fairGuest{p.Number, bag{Steps: 100}})
		if p.ID == "ga" { // the first, also with a new seat
			slices.Reverse(m.Guests)
		}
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
			for k := 0; style == "bulky" && k < link.MaxBody/game.MaxGrantData; k++ {
				structs.Grant[string]{Name: "letter"}.SendFrom(t, "", "no such player", strings.Repeat("x", 4000))
			}
			switch style {
			case "unnamed":
				m.Guests[0].Bag.Steps -= 5
				steps.Send(t, cmp.Or(to, "gb"), 10)
			case "unpaid":
				steps.Send(t, to, 10)
			default:
				m.Guests[0].Bag.Steps -= 10
				steps.SendFrom(t, "ga", cmp.Or(to, "gb"), 10)
			}
			return true, nil
		}),
	}
	if style == "closed" { // it lacks Receive
		rules.Handlers = slices.Delete(rules.Handlers, 1, 2)
	} else if style == "hungry" {
		rules.Def.Version, rules.Def.Loads = 2, []uint32{1}
	}
	if !crowded && !steps.Refund || style == "handled" { // with this handler, a grant is refused instead of queued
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

// neverIdle makes a game turn-based. Its seats then stay when another match takes their saves.
func neverIdle(*fair) uint32 { return 1 }

// A player with two tabs pays in the first, which is refused while the second has their save.
func TestSimPaymentStandsOrFallsWithItsGrant(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, style := range []string{"named", "refund"} {
		for _, c := range []struct {
			steps []string
			given bool
		}{
			{[]string{"refused", "close1", "close2"}, false},
			{[]string{"refused", "close2", "change1", "close1"}, false},
			{[]string{"close2", "pay", "close1"}, true},
			{[]string{"refused", "close2", "close1", "reload1", "pay", "close1"}, true},
			{[]string{"change2", "refused", "change2", "close2", "change1", "close1"}, false},
			{[]string{"refused", "kill", "close1", "close2"}, false},
			{[]string{"close2", "outage", "pay", "close1", "kill", "mend"}, true},
		} {
			t.Run(fmt.Sprint(style, c.steps), func(t *testing.T) {
				simtest.Seeds(t, 1, func(sim *simtest.World) {
					want := [2]int32{100, 100}
					if c.given {
						want = [2]int32{90, 110}
					}
					if got := payWithTwoTabs(sim, style, c.steps); got != want {
						sim.T.Errorf("the players have %v, want %v", got, want)
					}
				})
			})
		}
	}
}

func payWithTwoTabs(sim *simtest.World, style string, steps []string) [2]int32 {
	nodes := 1
	if slices.Contains(steps, "kill") {
		nodes = 3
	}
	w := openStall(sim, nodes, "shared "+style)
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
		case "refused":
			_, err := cluster.Invoke(context.Background(), w.node(), *first.Match.Load(), payStall, struct{}{})
			if err == nil || !strings.Contains(err.Error(), "in use in another match") {
				w.T.Errorf("a payment from a save that the second tab has: %v", err)
			}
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
			w.Kill(w.hostOf(first))
		case "reload1":
			tab1, first = w.Stay("ga", "stall", "north")
		}
		w.Endure(12 * time.Second) // more than between two writes of a save
	}
	return w.balances()
}

func openStall(sim *simtest.World, nodes int, style string) *fairWorld {
	return openFair(sim, nodes, false, func(c *cluster.Config) { addStall(c, style) })
}

// addStall gives a node the game.
func addStall(c *cluster.Config, style string) { c.Games = append(slices.Clip(c.Games), stall(style)) }

func (w *fairWorld) hostOf(v *simtest.Visitor) *simtest.Node {
	alive := w.Alive()
	return alive[slices.IndexFunc(alive, func(n *simtest.Node) bool { return n.Host.Get(*v.Match.Load()) != nil })]
}

func (w *fairWorld) balances() (balances [2]int32) {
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
		{"crowded named", []string{"change2", "refused", "close1", "close2"}, [2]int32{100, 100}},
		{"crowded named", []string{"close2", "pay", "close1"}, [2]int32{90, 110}},
		{"crowded unnamed", []string{"close2", "pay", "close1"}, [2]int32{95, 110}},
	} {
		t.Run(fmt.Sprint(c.style, c.steps), func(t *testing.T) {
			simtest.Seeds(t, 1, func(sim *simtest.World) {
				if got := payWithTwoTabs(sim, c.style, c.steps); got != c.want {
					sim.T.Errorf("the players have %v, want %v", got, c.want)
				}
			})
		})
	}
}

// The store is down from before the payment until the match has ended and its node has died.
func TestSimGrantOutlivesItsMatchAndItsNode(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openStall(sim, 3, "shared named")
		_, first := w.Stay("ga", "stall", "north")
		w.Stay("gb", "stall", "north")
		w.endInOutage(first, func() {
			askFair(w, first, payStall, struct{}{})
			askFair(w, first, payStall, struct{}{})
		})
		w.Stay("gb", "stall", "east")
		w.Endure(5 * time.Second)
		if got := w.balances(); got != [2]int32{80, 120} {
			w.T.Errorf("the players have %v", got)
		}
	})
}

func TestSimLedgerThatExceedsACallOutlivesItsNode(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := openStall(sim, 3, "bulky to gb")
		_, v := w.Stay("ga", "stall", "north")
		w.Stay("gb", "stall", "north")
		w.endInOutage(v, func() { askFair(w, v, payStall, struct{}{}) })
		w.Stay("gb", "stall", "east")
		w.Endure(5 * time.Second)
		if got := w.balances(); got != [2]int32{90, 110} {
			w.T.Errorf("the players have %v", got)
		}
	})
}

func TestSimSpooledGrantsKeepTheirOrder(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openFair(sim, 3, false, nil)
		_, v := w.Stay("ga", "tent", "north")
		var tokens []int32
		for range 40 {
			tokens = append(tokens, w.newToken("ga"))
		}
		w.endInOutage(v, func() { askFair(w, v, award, prize{"ga", tokens}) })
		w.Stay("ga", "tent", "south")
		w.wantTokens("ga", 5*time.Second, tokens...)
	})
}

// endInOutage calls send while the store is down. Before that is back, it ends a match, and later kills its node.
func (w *fairWorld) endInOutage(v *simtest.Visitor, send func()) {
	w.Endure(12 * time.Second)
	w.SetDatabase(func() { w.Outage = true })
	send()
	owner := w.hostOf(v)
	_ = w.End(owner, *v.Match.Load(), "{}") // it gives up before the result is published
	w.Endure(40 * time.Second)
	if owner.Host.Get(*v.Match.Load()) != nil {
		w.T.Fatal("the match has not ended")
	}
	w.Kill(owner)
	w.Endure(12 * time.Second)
	w.SetDatabase(func() { w.Outage = false })
	w.Endure(12 * time.Second)
}

// No game accepts the grant at first. When the next version does, its payer has a second tab.
func TestSimRepeatedGrantIsNotPaidAgain(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		style := "closed"
		w := openFair(sim, 2, false, func(c *cluster.Config) { c.Games = append(slices.Clip(c.Games), stall(style)) })
		_, first := w.Stay("ga", "stall", "north")
		w.Stay("gb", "stall", "north")
		askFair(w, first, payStall, struct{}{})
		w.Endure(2 * time.Second)
		w.Stay("ga", "stall", "south")
		w.Endure(2 * time.Second)
		style = "hungry"
		old := w.Alive()
		for range 2 {
			w.Add()
			w.Endure(5 * time.Second)
		}
		for _, n := range old {
			w.Stop(n, time.Minute)
		}
		w.Endure(2 * time.Minute)
		w.Stay("gb", "stall", "east")
		w.Endure(2 * time.Second)
		if got := w.balances(); got != [2]int32{90, 110} {
			w.T.Errorf("the players have %v", got)
		}
	})
}

// The payer has left the match that has their lease, and its node does not answer.
func TestSimNoPaymentIsForfeitedInDoubt(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := openStall(sim, 3, "shared named")
		_, first := w.Stay("ga", "stall", "north")
		w.Stay("gb", "stall", "north")
		second, name := first, ""
		for k := 0; w.hostOf(second) == w.hostOf(first); k++ {
			name = fmt.Sprint("south", k)
			_, second = w.Stay(fmt.Sprint("gc", k), "stall", name)
		}
		w.Endure(12 * time.Second)
		tab, _ := w.Stay("ga", "stall", name)
		w.Endure(time.Second)
		w.leave(tab)
		w.Endure(12 * time.Second)
		w.SetDatabase(func() { w.Latency = 20 * time.Millisecond })
		askFair(w, first, payStall, struct{}{})
		w.LoseHost(w.hostOf(second))
		w.Endure(time.Minute)
		if got := w.balances(); got != [2]int32{90, 110} {
			w.T.Errorf("the players have %v", got)
		}
	})
}
