package loop

import (
	"errors"
	"fmt"
	"reflect"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/pending"
)

// resolveStage answers the one pending call of a stage, and returns its transfer.
func resolveStage(t *testing.T, m *Match, s Stage, reply []byte, outcome error) Transfer {
	t.Helper()
	wait(2)
	for _, call := range m.Info().Pending.Calls {
		if pending.StageOf(&call.Call) == s {
			x, err := ParseTransfer(call.Request)
			ok(t, err)
			ok(t, m.Resolve(call.Number, reply, outcome))
			return x
		}
	}
	t.Fatalf("no call in stage %d among %+v", s, m.Info().Pending.Calls)
	return Transfer{}
}

var far = Target{Match: "far", Game: "scribe", Key: "k", Serial: 3}

func TestTransferHasOneOutcome(t *testing.T) {
	for _, c := range []struct {
		outcome error
		seen    []string
		settles bool
	}{
		{nil, []string{"left 1", "sent x[1]: "}, true},
		{game.ErrCallRefused, []string{"sent x[1]: refused"}, true},
		{game.ErrCallUnknown, []string{"sent x[1]: unknown"}, false},
	} {
		bubble(t, func(t *testing.T) {
			m, l := startScribe(t, nil)
			enter(t, m, "b", who("b"))
			tell(t, m, l, "travel x,travel twice")
			resolveStage(t, m, StageFind, far.Reply(), nil)
			renewed := far
			renewed.Serial = 9
			resolveStage(t, m, StageOffer, renewed.Reply(), nil)
			x := resolveStage(t, m, StageOffer, nil, c.outcome)
			if x.Target != renewed || x.Oldest != far.Serial || x.Players[0].ID != "a" {
				t.Errorf("the repeated offer: %+v", x)
			}
			wantSeen(t, m, append([]string{"travel twice: refused"}, c.seen...)...)
			if pending := m.Info().Pending.Calls; len(pending) > 0 != c.settles {
				t.Errorf("after the outcome %v, %+v is pending", c.outcome, pending)
			}
		})
	}
}

func TestAnEndWaitsForTransfers(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, nil)
		tell(t, m, l, "send x,finish")
		wait(30)
		wantOffer(t, m, gift("late", 0), game.ErrCallRefused)
		wantSeen(t, m)
		resolveStage(t, m, StageFind, nil, game.ErrCallRefused)
		<-m.Done()
		if seen := m.Core().world.(*scribe).seen; len(seen) != 1 || string(m.Info().Result) != "2" {
			t.Errorf("the game has seen %q, and the result is %q", seen, m.Info().Result)
		}
	})
}

func gift(key string, serial uint32, players ...string) *Transfer {
	x := &Transfer{Stage: StageOffer, Kind: "gift", Data: []byte(key), Target: Target{Key: key, Serial: serial},
		Oldest: serial, From: game.Origin{Match: "home"}, Lasting: true}
	for _, id := range players {
		x.Players = append(x.Players, Traveler{ID: id, Name: id})
	}
	return x
}

func wantOffer(t *testing.T, m *Match, x *Transfer, want error) {
	t.Helper()
	replies, err := m.Offer(x)
	ok(t, err)
	if r := <-replies; !errors.Is(r.Err, want) {
		t.Fatalf("offer %s: %v, want %v", x.Target.Key, r.Err, want)
	}
}

func TestRepeatedOffersGetTheFirstAnswer(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, func(c *Config) { c.Seats = 3 })
		party, tooMany := gift("party", 0, "b"), gift("crowd", 0, "c", "d")
		wantOffer(t, m, party, nil)
		wantOffer(t, m, tooMany, game.ErrCallRefused)
		tell(t, m, l, "kick") // now there is room
		wantOffer(t, m, party, nil)
		wantOffer(t, m, tooMany, game.ErrCallRefused)
		wantSeen(t, m, "got party[2] from home", "left 2")
	})
}

// A copy of an offer may arrive long after its receipt has been dropped.
func TestDelayedOfferIsNotAcceptedAgain(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startScribe(t, nil)
		var want []string
		for i := range 100 { // more than the settled receipts that a match keeps
			x := gift(fmt.Sprint(i), m.Info().Serial)
			wantOffer(t, m, x, nil)
			ok(t, m.Settle(x.Target))
			want = append(want, fmt.Sprintf("got %d[] from home", i))
		}
		wait(2)
		wantOffer(t, m, gift("0", 0), ErrStale)
		wantSeen(t, m, want...)
	})
}

func FuzzParseTransfer(f *testing.F) {
	f.Add(gift("key", 7, "a", "b").Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if x, err := ParseTransfer(b); err == nil {
			if again, err := ParseTransfer(x.Append(nil)); err != nil || !reflect.DeepEqual(again, x) {
				t.Errorf("%+v became %+v, %v", x, again, err)
			}
		}
	})
}

// Who was admitted without a save must not get a new seat with none.
func TestSeatedAttachNeedsItsSeat(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startScribe(t, nil)
		wantOffer(t, m, gift("party", 0, "b"), nil)
		b, c, late := who("b"), who("c"), &link{name: "c"}
		b.Seated, c.Seated = true, true
		enter(t, m, "b", b)
		ok(t, m.Attach(late, c))
		if wait(2); late.refused != RefusedMoved {
			t.Errorf("without a seat: %+v", late)
		}
	})
}

func TestTransferWithSavesIsInTheInfoOfItsTick(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, func(c *Config) { c.Game.Saves = true })
		tell(t, m, l, "travel x")
		if i := m.Info(); len(i.Pending.Calls) != 1 || i.Tick != i.Pending.Calls[0].Tick {
			t.Errorf("the Info of tick %d has the calls %+v", i.Tick, i.Pending.Calls)
		}
	})
}
