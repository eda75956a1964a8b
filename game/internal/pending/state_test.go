package pending

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/contest"
	"github.com/overtime-server/overtime/game/internal/parttest"
	"github.com/overtime-server/overtime/game/journal"
)

// fields says what becomes of each field of a State. "=": it stays; "~": it changes; "0": it is dropped.
const fields = `
#                               stored holds  format      tick  player   restore    next  last
#                               from          down  up    rate  deleted  old   new  stage try
arrivals.forgotten               5     other  =     =     =     =        0     =    =     =
arrivals.inbound.Traveler.Bot    5     other  =     =     =     0        0     =    =     =
arrivals.inbound.Traveler.Claims 5     player =     =     =     0        0     =    =     =
arrivals.inbound.Traveler.ID     5     player =     =     =     0        0     =    =     =
arrivals.inbound.Traveler.Name   5     player =     =     =     0        0     =    =     =
arrivals.inbound.Traveler.Number 5     other  =     =     =     0        0     =    =     =
arrivals.inbound.Traveler.Renames 10   other  =     =     =     0        0     =    =     =
arrivals.inbound.from.Game       5     other  =     =     =     0        0     =    =     =
arrivals.inbound.from.Match      5     other  =     =     =     0        0     =    =     =
arrivals.inbound.from.Name       -     other  =     =     =     =        =     =    =     =  # never set
arrivals.inbound.tick            5     ticks  =     =     ~     0        0     ~    =     =
arrivals.receipts.key            5     other  ~     =     =     =        0     =    =     =
arrivals.receipts.lasting        5     other  ~     =     =     =        0     =    =     =
arrivals.receipts.refusal        5     other  =     =     =     =        0     =    =     =
arrivals.receipts.serial         5     other  ~     =     =     =        0     =    =     =
arrivals.receipts.settled        5     other  =     =     =     =        0     =    =     =
arrivals.serial                  5     other  =     =     =     =        0     =    =     =
arrivals.stale                   5     other  =     =     =     =        0     =    =     =
calls.Call.Note                  5     other  =     =     =     =        =     =    0     =
calls.Call.ReadOnly              5     other  =     =     =     =        =     =    0     =
calls.Call.Request               5     other  =     =     =     =        =     =    ~     ~
calls.Call.Service               5     other  =     =     =     =        =     =    ~     ~
calls.Call.Timeout               5     ticks  =     =     ~     =        =     =    0     =  # it counts from Tick
calls.Handled                    8     other  =     =     =     =        =     =    0     0
calls.Inherited                  -     other  =     =     =     =        =     =    =     =  # see Unanswered
calls.Number                     5     other  =     =     =     =        =     =    ~     ~
calls.Owner                      5     other  =     =     =     =        =     =    ~     0
calls.Paid                       8     other  =     =     =     =        =     =    0     =
calls.Payers                     8     player =     =     =     =        =     =    0     0  # not in worlds
calls.Refund                     8     other  =     =     =     =        =     =    0     =
calls.Repeats                    8     other  =     =     =     =        =     =    0     =
calls.Tick                       5     ticks  =     =     =     =        ~     ~    ~     ~  # part of its key
calls.code                       8     other  ~     ~     =     =        =     =    0     0
calls.reply                      5     other  =     =     =     =        =     =    0     0
calls.status                     5     other  =     =     =     =        ~     =    0     0
calls.stored                     -     other  =     =     =     =        =     =    =     =  # a cache
events.Data                      5     other  =     =     =     =        0     0    =     =
events.Index                     5     other  =     =     =     =        0     0    =     =
events.Name                      5     other  =     =     =     =        0     0    =     =
events.Tick                      5     ticks  =     =     =     =        0     0    =     =  # part of its id
events.Timeline                  6     other  =     =     =     =        0     0    =     =
lastCall                         5     other  =     =     =     =        =     =    ~     =
lastRefusal                      -     other  =     =     =     =        =     0    =     =  # synced by then
owner                            5     other  =     =     =     =        =     0    =     =
rounds                           5     ticks  =     =     =     =        0     ~    =     =  # only Stored reads it
saveCaches                       -     other  =     =     =     =        =     =    =     =  # a cache
saves.Data                       5     player =     =     =     =        0     =    =     =  # the store decides
saves.ID                         5     player =     =     =     =        0     =    =     =  # the store decides
saves.Lease                      5     other  =     =     =     =        0     =    =     =
saves.Receipts                   6     other  =     =     =     =        0     =    =     =
saves.Tick                       5     ticks  =     =     =     =        0     ~    =     =  # only Stored reads it
timeline                         6     other  0     =     =     =        ~     ~    =     =
`

// fullState has a value in every stored field, at tick 100. Give a new field of Call its value in fullCall.
func fullState() *State {
	marked := string(journal.Marks{Names: "Cash", Version: 2}.Attach([]byte(`{"Cash":7}`)))
	arrival := Transfer{Stage: StageArrive, Kind: "coach", Data: []byte(marked), Target: Target{Key: "k"}}
	return &State{
		rounds: []contest.Standings{{Round: 1, Tick: 50, Lines: []contest.Standing{{ID: "a"}}}},
		saves:  []Save{{ID: "a", Lease: 7, Tick: 60, Data: marked, Receipts: "12345678"}},
		events: []Emitted{{Tick: 70, Index: 1, Name: "won", Data: []byte("1"), Timeline: 3}},
		calls: []Call{
			fullCall(),
			{Call: arrival.call(), Number: 2, Tick: 81, Payers: []string{"a", "b"}},
			{Call: game.Call{Service: "shop"}, Number: 3, Tick: 82, status: callRefused, reply: []byte(calls.NoKind)},
		},
		owner: 9, lastCall: 4, timeline: 3, lastRefusal: 90,
		arrivals: arrivals{
			serial: 6, stale: 5, forgotten: 4,
			receipts: []receipt{{key: "k", refusal: "full", serial: 6, lasting: true, settled: true}},
			inbound: []inbound{{Traveler: Traveler{Number: 1, ID: "a", Name: "Ann", Claims: "{}", Bot: true,
				Renames: true},
				from: game.Origin{Match: "m", Game: "g"}, tick: 81}},
		},
	}
}

func fullCall() Call {
	call := game.Grant{Kind: "gold", To: "b", From: "a", Data: []byte("5")}.Call()
	call.Note = []byte("note")
	call.Timeout, call.ReadOnly = 60, true
	return Call{Call: call, Number: 1, Tick: 80, Owner: 8, Paid: true, Refund: true, Handled: true, Repeats: "8-1-2",
		status: callRefused, reply: []byte("no"), code: journal.RefusedTooMany}
}

func TestEveryFieldHasItsPlace(t *testing.T) {
	head := &journal.Header{Format: journal.Latest(), Hz: 30, Outbox: true}
	parttest.Part[State, Slot]{
		Full: fullState, Table: fields,
		Slots: Slots, Append: (*State).Append, Load: (*State).Load, Encoding: "Append and Load in encoding.go",
		Released: map[journal.Format]string{
			5: "bad150c2ba92b95c", 6: "bad150c2ba92b95c", 7: "bad150c2ba92b95c", 8: "734311420921fd2d",
		},
		Operations: []parttest.Operation[State]{{
			Where:    "AdoptFormat in restore.go",
			Question: "An import can lower the format. Drop the field unless Append leaves it out of that format.",
			Apply:    func(s *State) { s.AdoptFormat(journal.Format7) },
		}, {
			Where:    "AdoptFormat in restore.go, for the newest format",
			Question: "Does a match whose format is raised need a value that its old format lacks?",
			Apply:    func(s *State) { s.AdoptFormat(journal.Latest()) },
		}, {
			Where:    "ConvertTicks in restore.go",
			Question: "Does the field count ticks, or is it a deadline?",
			Concerns: "ticks",
			Apply:    func(s *State) { s.ConvertTicks(100, 30, 60) },
		}, {
			Where:    "Forget in restore.go",
			Question: `Does the field hold data of a deleted player? An export would have it too.`,
			Concerns: "player",
			Apply:    func(s *State) { s.Forget("a") },
		}, {
			Where:    "Restore and givenUp in restore.go, for the earlier state",
			Question: "Does the field go back with a restored world?",
			Apply:    func(s *State) { s.Restore(&State{}, head, 100) },
		}, {
			Where:    "Restore and redate in restore.go, for the present state",
			Question: "Does a restored world keep the field's present value? A tick must move to that of the world.",
			Concerns: "ticks",
			Apply: func(s *State) {
				present := *s
				*s = State{}
				s.Restore(&present, head, 100)
			},
		}, {
			Where:    "add in calls.go, as offerTo in departure.go calls it",
			Question: "Does a new call, or the next stage of a transfer, need it? Set it only with its behavior.",
			Apply: func(s *State) {
				s.calls = s.calls[:1]
				s.calls[0].Call = (&Transfer{Stage: StageFind}).call()
				s.calls[0].status, s.calls[0].reply = callReplied, Target{Key: "k"}.Reply()
				s.AdvanceTransfers(Facts{Head: head, Tick: 100}, false)
			},
		}, {
			Where:    "LastAttempts in grants.go",
			Question: "Does a grant need the field that is repeated at the end of its match?",
			Apply: func(s *State) {
				kept := calls.KeptGrant{Call: fullCall().Call, Repeats: "8-1-2", Refund: true}
				s.calls = s.LastAttempts(100, []calls.KeptGrant{kept})
			},
		}},
	}.Check(t)
}
