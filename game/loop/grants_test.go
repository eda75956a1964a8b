package loop

import (
	"errors"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

func giveGold(t *testing.T, m *Match, lease, id uint64, amount string) <-chan Reply {
	t.Helper()
	reply, err := m.Grant(lease, id, game.Grant{Kind: "gold", Data: []byte(amount)})
	ok(t, err)
	return reply
}

func TestGrantTakesEffectOnce(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startMarket(t, nil)
		first, twin := giveGold(t, m, 7, 1, "5"), giveGold(t, m, 7, 1, "5")
		declined, cursed := giveGold(t, m, 7, 2, "99"), giveGold(t, m, 7, 3, "13")
		ok(t, (<-first).Err)
		if (<-twin).Err == nil || (<-declined).Err == nil || (<-cursed).Err == nil {
			t.Error("a grant counts as accepted")
		}
		if r := <-giveGold(t, m, 8, 4, "1"); !errors.Is(r.Err, errNoSeat) {
			t.Errorf("for another lease: %v", r.Err)
		}
		save := wantSave(t, m, "15")
		ok(t, m.Stored(m.Tick()))
		ok(t, (<-giveGold(t, m, 7, 1, "5")).Err)
		if again := wantSave(t, m, "15"); again.Receipts != save.Receipts || len(save.Receipts) != journal.ReceiptSize {
			t.Errorf("the receipts are %q, and then %q", save.Receipts, again.Receipts)
		}

		ok(t, m.Leave(l))
		wait(2)
		ok(t, m.Stored(m.Tick()))
		a := who("a")
		a.Who.Lease, a.Who.Save, a.Who.Receipts = 9, save.Data, save.Receipts
		enter(t, m, "again", a)
		ok(t, (<-giveGold(t, m, 9, 1, "5")).Err)
		ok(t, (<-giveGold(t, m, 9, 2, "1")).Err)
		wantSave(t, m, "16")
	})
}

func TestWorldAdmitsAPlayerOnceTheirSaveFits(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startMarket(t, nil)
		b, first := who("b"), &link{name: "b"}
		b.Who.Lease, b.Who.Save = 8, `{"Gold":"much"}`
		ok(t, m.Attach(first, b))
		if wait(3); first.holds() {
			t.Error("a player whose save does not fit plays")
		}
		b.Who.Lease, b.Who.Save = 9, `{"Gold":1}`
		enter(t, m, "b", b)
		stop(m)
	})
}

func TestAMethodCannotPoseAsAGrant(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startMarket(t, nil)
		reply, err := m.Invoke(game.GrantService, []byte("\x01\x00\x00\x0012345678gold\na\n5"))
		ok(t, err)
		if r := <-reply; !errors.Is(r.Err, ErrNotInvoked) {
			t.Errorf("%+v", r)
		}
	})
}

func TestGrantsAndPointsAreCalls(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startMarket(t, nil)
		tell(t, m, l, `pay "nobody"`)
		calls := m.Info().Pending.Calls
		g, _ := calls[0].Grant()
		w, _ := calls[1].BoardWrite()
		if g.To != "nobody" || string(g.Data) != "5" || w != (game.BoardWrite{Board: "paid", Player: "a", Name: "a",
			Points: 5}) {
			t.Fatalf("%+v, %+v", g, w)
		}
		ok(t, m.Resolve(calls[0].Number, nil, game.ErrCallRefused))
		ok(t, m.Resolve(calls[1].Number, nil, nil))
		wait(2)
		if got := marketOf(t, m).Refused; !slices.Equal(got, []string{"nobody"}) || len(m.Info().Pending.Calls) > 0 {
			t.Errorf("refused: %v; pending: %v", got, m.Info().Pending.Calls)
		}
	})
}

func TestLastCommandOfAPlayerSendsGrantsInTheirName(t *testing.T) {
	type tick = structs.Tick
	for _, accepts := range []bool{true, false} {
		bubble(t, func(t *testing.T) {
			rules := structs.Rules[market]{
				Def: game.Def{Name: "stall", Version: 1, Exact: true, Saves: true},
				Commands: []structs.Handler[market]{
					structs.Command("buy", func(_ *market, t *tick, player uint32, _ struct{}) error {
						gold.Send(t, t.Player(player).ID, 5)
						return nil
					}),
				},
			}
			want := game.Grant{From: "a"} // other games see what they saw in earlier releases
			if accepts {
				want.To = "a"
				rules.Handlers = append(rules.Handlers,
					structs.Receive(gold, func(*market, *tick, uint32, int32) error { return nil }))
			}
			m, l := startMarket(t, func(c *Config) { c.Game = rules.Game() })
			ok(t, m.Command(l, 1, []byte("buy")))
			ok(t, m.Leave(l))
			wait(31)
			calls := m.Info().Pending.Calls
			if len(calls) != 1 {
				t.Fatalf("pending: %+v", calls)
			}
			if g, _ := calls[0].Grant(); g.From != want.From || g.To != want.To {
				t.Errorf("the grant is from %q to %q", g.From, g.To)
			}
		})
	}
}
