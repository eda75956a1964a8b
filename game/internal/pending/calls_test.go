package pending

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// rig is a State in a match at 1 Hz, whose game has the service "shop".
type rig struct {
	State
	Facts
	t *testing.T
}

func newRig(t *testing.T) *rig {
	head := &journal.Header{Format: journal.Latest(), Hz: 1, Store: true, Outbox: true}
	return &rig{Facts: Facts{Head: head, Tick: 1}, t: t}
}

func (r *rig) must(effects Effects, err error) Effects {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
	return effects
}

func (r *rig) call(c game.Call) Effects {
	return r.must(r.Call(r.Facts, &game.Def{Services: []string{"shop"}}, c))
}

func (r *rig) answer(number uint32, reply []byte, err error) Effects {
	e := journal.Event{Number: number, Data: EncodeAnswer(reply, err), Refusal: journal.RefusalOf(err)}
	return r.must(r.Answer(r.Facts, &e))
}

type skipAll bool

func (s skipAll) Skips(cause.ID) bool { return bool(s) }

func (r *rig) take(skip bool) []Answer {
	list, _ := r.TakeAnswers(nil, r.Facts, skipAll(skip))
	return list
}

func (r *rig) want(what string, got, want any) {
	r.t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		r.t.Errorf("%s: %v, want %v", what, got, want)
	}
}

var (
	purchase   = game.Call{Service: "shop", Request: []byte("sword"), Timeout: 5}
	gift       = game.Grant{Kind: "gold", From: "a", To: "b"}.Call()
	errNoOwner = calls.Error{Text: calls.NoPlayer, Kind: game.ErrCallRefused, Code: journal.RefusedNoPlayer}
)

func TestOnlyACallWithSideEffectsNeedsASync(t *testing.T) {
	r := newRig(t)
	r.want("a purchase", r.call(purchase), Changed|Sync)
	r.want("a lookup", r.call(game.Call{Service: "shop", ReadOnly: true}), Changed)
	r.want("an answer", r.answer(1, nil, nil), Changed)
}

func TestRefusedCallChangesNothing(t *testing.T) {
	for name, head := range map[string]journal.Header{
		"no outbox": {Format: journal.Latest(), Store: true},
		"no store":  {Format: journal.Latest(), Outbox: true},
	} {
		var s State
		effects, err := s.Call(Facts{Head: &head}, &game.Def{}, gift)
		if err == nil || effects != 0 || !s.Idle() {
			t.Errorf("%s: effects %v, error %v", name, effects, err)
		}
	}
}

func TestFirstAnswerCounts(t *testing.T) {
	r := newRig(t)
	r.call(purchase)
	r.call(purchase)
	r.answer(1, []byte("yes"), nil)
	r.want("a second answer", r.answer(1, []byte("no"), nil), 0)
	r.want("before the timeout", r.Expire(5), 0)
	r.want("at the timeout", r.Expire(6), Changed)
	r.want("an answer after it", r.answer(2, []byte("yes"), nil), 0)
	got := r.take(false)
	if len(got) != 2 || string(got[0].Reply) != "yes" || !errors.Is(got[1].Err, game.ErrCallUnknown) || !r.Idle() {
		t.Errorf("answers %+v, and %d calls", got, r.CallCount())
	}
}

func TestSkippedAnswerIsReplacedOnceAndThenDropped(t *testing.T) {
	r := newRig(t)
	r.call(purchase)
	r.answer(1, []byte("yes"), nil)
	first := r.take(true)[0]
	r.want("first", []any{first.Fate, first.Detail().Lost}, []any{Replaced, "request sword; outcome ok"})
	second := r.take(true)[0]
	r.want("second", []any{second.Fate, errors.Is(second.Err, game.ErrCallUnknown)}, []any{Dropped, true})
	r.want("idle", r.Idle(), true)
}

func TestStalledStepGetsItsAnswersAgainAndUsesUpItsNumbers(t *testing.T) {
	r := newRig(t)
	r.call(purchase)
	r.answer(1, nil, nil)
	before := r.Snapshot()
	r.take(false)
	r.call(purchase)
	r.Revert(before)
	r.want("answers", len(r.take(false)), 1)
	r.call(purchase)
	r.want("number", r.Calls()[0].Number, 3)
}

func TestReadersReturnCopies(t *testing.T) {
	r := newRig(t)
	r.call(purchase)
	r.QueueSave(r.Facts, &journal.Join{ID: "a", Lease: 1})
	_, _, err := r.Emit(1, "won", nil, 1)
	r.must(0, err)
	clear(r.Calls())
	clear(r.Unanswered(0))
	clear(r.Events())
	clear(r.ForStore().Saves)
	r.want("state", []any{r.calls[0].Number, r.events[0].Name, r.saves[0].ID}, []any{1, "won", "a"})
}

func TestNewOwnerInheritsCallsAndRepeatsRefusals(t *testing.T) {
	for _, c := range []struct {
		format         journal.Format
		world, repeats bool
	}{{journal.Format12, false, true}, {journal.Format12, true, false}, {journal.Format13, true, true}} {
		r := newRig(t)
		r.Head.Format, r.Head.World = c.format, c.world
		r.ChangeOwner(r.Facts, 1)
		r.call(gift)
		r.answer(1, nil, errNoOwner)
		r.want("needs an owner", r.NeedsOwner(r.Facts), c.repeats)
		r.ChangeOwner(r.Facts, 2)
		again := func(c Call) bool { return c.Paid && c.Inherited && c.Number == 1 }
		r.want("sent again", slices.ContainsFunc(r.Unanswered(2), again), c.repeats)
	}
}

func TestRefusalIsSyncedBeforeItsLastAttempt(t *testing.T) {
	r := newRig(t)
	r.call(gift)
	r.answer(1, nil, errNoOwner)
	r.Tick = 7
	list, effects := r.TakeAnswers(nil, r.Facts, skipAll(false))
	r.want("effects", effects, Sync)
	refusal, _ := errors.AsType[calls.Error](list[0].Err)
	last := r.LastAttempts(9, []calls.KeptGrant{{Call: gift, Repeats: refusal.Attempt}})[0]
	r.want("last attempt", []any{last.Tick, last.Repeats, last.Paid}, []any{7, "0-1-1", true})
}

func TestFailedTickKeepsOnlyItsRepeats(t *testing.T) {
	r := newRig(t)
	r.call(purchase)
	r.Tick++
	r.call(purchase)
	r.call(gift)
	r.MarkRepeat("0-1-1")
	r.Retract(r.Tick)
	r.want("waiting", []bool{r.Waits(1), r.Waits(2), r.Waits(3)}, []bool{true, false, true})
}

func TestSaveThatHasPaidIsKnownUntilTheGrantIsAnswered(t *testing.T) {
	r := newRig(t)
	r.Tick = 5
	r.call(gift)
	r.SetSender(r.Facts, 0, gift.Request, []string{"c"})
	for save, want := range map[Save]bool{
		{ID: "a", Tick: 5}: true, {ID: "c", Tick: 6}: true, {ID: "a", Tick: 4}: false, {ID: "b", Tick: 5}: false,
	} {
		r.want(fmt.Sprint(save), r.HasPayment(save), want)
	}
	r.answer(1, nil, nil)
	r.want("after the answer", r.HasPayment(Save{ID: "a", Tick: 5}), false)
}

func TestLeaseHasOneSaveAndTheOldestGivesWay(t *testing.T) {
	r := newRig(t)
	r.QueueSave(r.Facts, &journal.Join{Lease: 1, Save: "old"})
	earlier := r.ForStore()
	r.Tick++
	r.QueueSave(r.Facts, &journal.Join{Lease: 1, Save: "new"})
	r.want("now and before", []string{r.ForStore().Saves[0].Data, r.UpTo(1, earlier).Saves[0].Data}, "[new old]")
	r.Stored(1)
	for n := range SaveLimit(r.Head) {
		r.want("lost", r.QueueSave(r.Facts, &journal.Join{Lease: uint64(n + 2)}), n+1 == SaveLimit(r.Head))
	}
	_, kept := r.SaveOf(1)
	r.want("the oldest is kept", kept, false)
}

func TestOldestEventGivesWay(t *testing.T) {
	r := newRig(t)
	for tick := range uint32(maxEvents + 1) {
		effects, crowd, err := r.Emit(tick+1, "won", nil, 1)
		r.want("emit", []any{effects, crowd > 0, err}, []any{Changed, tick == maxEvents, nil})
	}
	r.want("oldest", r.Events()[0].Tick, 2)
	r.Spooled(maxEvents)
	r.want("after spooling", len(r.Events()), 1)
}
