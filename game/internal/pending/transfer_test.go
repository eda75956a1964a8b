package pending

import (
	"errors"
	"fmt"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/journal"
)

func (r *rig) stages() (list []Stage) {
	for _, c := range r.Calls() {
		list = append(list, StageOf(&c.Call))
	}
	return list
}

// advance answers the newest call, and returns the transfers that this has completed.
func (r *rig) advance(reply []byte, err error) []Transfer {
	r.answer(r.lastCall, reply, err)
	accepted, _ := r.AdvanceTransfers(r.Facts, false)
	return accepted
}

func TestTransferGoesThroughItsStages(t *testing.T) {
	for _, c := range []struct {
		outcome   error
		stages    []Stage
		givesBack bool
	}{
		{nil, []Stage{stageDone, StageSettle}, false},
		{game.ErrCallRefused, []Stage{stageDone, StageSettle}, true},
		{game.ErrCallUnknown, []Stage{stageDone}, false}, // the receiver may still accept it
	} {
		r := newRig(t)
		asked := game.Transfer{Kind: "coach", Players: []uint32{4}}
		players := []Seated{{Player: game.Player{Number: 4, ID: "a"}}}
		r.want("looking for a receiver", r.must(r.Transfer(r.Facts, asked, players, false)), Changed)
		if _, err := r.Transfer(r.Facts, asked, players, false); err == nil {
			t.Error("a player is in two transfers")
		}
		r.advance(Target{Match: "m", Key: "k", Serial: 3}.Reply(), nil)
		r.advance(Target{Match: "m", Key: "k", Serial: 9}.Reply(), nil) // the offer was stale
		offer, _ := ParseTransfer(r.Calls()[0].Request)
		r.want("offer", []any{offer.Stage, offer.Oldest, offer.Target.Serial, r.Moving()}, "[2 3 9 [4]]")

		r.want("accepted", len(r.advance(nil, c.outcome)) == 1, c.outcome == nil)
		r.want("stages", r.stages(), c.stages)
		r.want("gives the data back", r.take(false)[0].GivesBack(), c.givesBack)
		r.want("the match waits", r.AwaitsTransfers(), false)
	}
}

func offerOf(key string, serial uint32, ids ...string) Transfer {
	x := Transfer{Stage: StageOffer, Kind: "coach", Target: Target{Key: key, Serial: serial}, Oldest: serial}
	for _, id := range ids {
		x.Players = append(x.Players, Traveler{ID: id})
	}
	return x
}

func (r *rig) offer(x Transfer, refusal string, seated bool) Effects {
	e := OfferEvent(x, refusal, seated)
	return r.must(r.Offer(r.Facts, &e))
}

func TestOfferGetsTheSameAnswerAgain(t *testing.T) {
	for _, refusal := range []string{"", calls.RefusedFull} {
		r, x := newRig(t), offerOf("k", 0)
		r.want("effects", r.offer(x, refusal, true), Changed|Sync)
		r.offer(x, "another", true)
		known, got, err := r.Review(&x)
		r.want("review", []any{known, got, err}, []any{true, refusal, nil})
		r.want("arrives once", len(r.take(false)) == 1, refusal == "")
	}
}

func TestOfferWhoseReceiptIsGoneIsNotAcceptedAgain(t *testing.T) {
	for settle, want := range map[bool]error{true: ErrStale, false: ErrForgotten} {
		r := newRig(t)
		for n := range maxUnsettled + 1 {
			x := offerOf(fmt.Sprint(n), r.Serial())
			r.offer(x, calls.RefusedFull, true)
			if settle {
				r.Settle(&journal.Event{Number: x.Target.Serial, Data: []byte(x.Target.Key)})
			}
		}
		r.AdvanceTransfers(r.Facts, false)
		if _, _, err := r.Review(new(offerOf("0", 0))); !errors.Is(err, want) {
			t.Errorf("settled %v: %v", settle, err)
		}
	}
}

func TestAcceptanceCanBeTakenBackInItsTick(t *testing.T) {
	r := newRig(t)
	r.offer(offerOf("old", 0, "a"), "", false)
	r.Tick++
	r.offer(offerOf("new", 0, "b"), "", false)
	for _, x := range r.Acceptances(r.Tick) {
		r.TakeBack(r.Tick, x)
	}
	r.want("refusals", []string{r.Refusal("old"), r.Refusal("new")}, []string{"", calls.RefusedFailed})
	r.want("players", []any{r.Arriving(), len(r.Inbound()), r.Unsettled()}, "[[a] 1 [old]]")
}

func TestInboundPlayerIsKeptUntilTheyConnect(t *testing.T) {
	r := newRig(t)
	r.offer(offerOf("k", 0, "online", "away", "gone"), "", true)
	present := []game.Player{{ID: "online", Online: true}, {ID: "away"}}
	r.Tick++
	r.ExpireInbound(r.Facts, present)
	r.want("inbound", []any{len(r.Inbound()), r.Inbound()[0].ID}, "[1 away]")
	r.Tick += r.seconds(inboundSeconds)
	r.ExpireInbound(r.Facts, present)
	r.want("much later", r.HasInbound(), false)
}

func TestHaltedWorldLoadsItsArrivalsAgain(t *testing.T) {
	r := newRig(t)
	r.offer(offerOf("people", 0, "a"), "", true)
	r.offer(offerOf("data", 0), "", true)
	r.want("effects", r.Halt(true), Changed)
	r.want("after halting", []any{r.Waits(1), r.Waits(2), r.AwaitsNode()}, "[true false false]")
}

func TestRestoreRunsNoCallAgain(t *testing.T) {
	earlier, present := newRig(t), newRig(t)
	for _, r := range []*rig{earlier, present} {
		r.call(purchase)
		r.call(gift)
	}
	present.answer(1, nil, nil)
	present.take(false)
	earlier.Restore(&present.State, earlier.Head, 1)
	earlier.want("waiting", []bool{earlier.Waits(1), earlier.Waits(2)}, []bool{false, true})
	earlier.want("the purchase", errors.Is(earlier.take(false)[0].Err, game.ErrCallUnknown), true)
	earlier.want("timeline", earlier.Timeline(), 1)
}

func TestTravelerKeepsTheRightToRename(t *testing.T) {
	r := newRig(t)
	players := []Seated{{game.Player{Number: 1, ID: "a"}, true}, {game.Player{Number: 2, ID: "b", Bot: true}, false}}
	r.must(r.Transfer(r.Facts, game.Transfer{Kind: "coach", Players: []uint32{1, 2}}, players, false))
	x, err := ParseTransfer(r.calls[0].Request)
	if err != nil {
		t.Fatal(err)
	}
	for i, p := range x.Players {
		if who := p.Join(); who.Renames != players[i].Renames || who.Bot != players[i].Bot {
			t.Errorf("%+v arrives as %+v", players[i], who)
		}
	}
}
