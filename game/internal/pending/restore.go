package pending

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/journal"
)

// This file and encoding.go have all that happens to a State as a whole. state_test.go says what that means for each
// field.

// AdoptFormat follows a change of the match's format, which an import can also lower.
func (s *State) AdoptFormat(f journal.Format) {
	s.setTimeline(f, s.Timeline())
	for i := range s.calls {
		if call := &s.calls[i]; call.status == callRefused && call.code == 0 {
			call.code = calls.RefusalInText(string(call.reply))
		}
	}
}

// ConvertTicks keeps the deadlines at the same number of seconds after a tick, when the tick rate changes.
func (s *State) ConvertTicks(tick uint32, oldHz, newHz int) {
	for i := range s.arrivals.inbound {
		if in := &s.arrivals.inbound[i]; in.tick != 0 {
			in.tick = max(1, tick-min(tick, game.ConvertTicks(tick-in.tick, oldHz, newHz)))
		}
	}
	for i := range s.calls {
		call := &s.calls[i]
		if age := tick - call.Tick; call.Timeout > age {
			call.Timeout = age + game.ConvertTicks(call.Timeout-age, oldHz, newHz)
		}
	}
}

// Forget drops a player who has been deleted from a world. Their save and the game's requests are still owed.
func (s *State) Forget(id string) { s.arrivals.dropInbound(id) }

// Restore makes the earlier state of a world, at a tick, the successor of the present one, whose entries it takes. The
// outside does not go back, so nearly all comes from the present state; its Events are left for the caller to deliver.
// An import has no present state, which is nil then. head is that under which the world continues.
func (s *State) Restore(present *State, head *journal.Header, tick uint32) {
	if present == nil {
		present = &State{arrivals: s.arrivals, timeline: s.timeline}
	}
	*s = State{
		rounds: present.rounds, saves: present.saves,
		calls: append(givenUp(s.calls, present.calls), present.calls...),
		owner: s.owner, lastCall: max(s.lastCall, present.lastCall), lastRefusal: s.lastRefusal,
		arrivals: present.arrivals, timeline: present.timeline,
	}
	s.setTimeline(head.Format, max(s.Timeline()+1, head.Epoch)) // the epoch rises even if the state is lost
	s.redate(tick)
}

// redate moves all entries to a tick. They would otherwise wait until their own ticks have come again.
func (s *State) redate(tick uint32) {
	for i := range s.rounds {
		s.rounds[i].Tick = tick
	}
	for i := range s.saves {
		s.saves[i].Tick = tick
	}
	for i := range s.calls {
		s.calls[i].Tick = tick
	}
	for i := range s.arrivals.inbound {
		s.arrivals.inbound[i].tick = tick
	}
}

// timelineKey is that of the receipt whose serial is the timeline without behavior.TimelineInField. It is the first
// receipt, and is never settled and so never dropped.
const timelineKey = "timeline"

// Timeline returns Emitted.Timeline.
func (s *State) Timeline() uint32 {
	if r := s.arrivals.receipts; len(r) > 0 && r[0].key == timelineKey {
		return r[0].serial
	}
	return s.timeline
}

// setTimeline stores the timeline where a format has it.
func (s *State) setTimeline(f journal.Format, n uint32) {
	a := &s.arrivals
	a.receipts = slices.DeleteFunc(a.receipts, func(r receipt) bool { return r.key == timelineKey })
	if behavior.TimelineInField.In(f) || n == 0 {
		s.timeline = n
		return
	}
	a.receipts = slices.Insert(a.receipts, 0, receipt{key: timelineKey, serial: n, lasting: true})
	a.serial = max(a.serial, 1) // else no receipt is saved
	s.timeline = 0
}

// givenUp returns the calls of an earlier state, each with an answer, so that none runs again. It leaves out those that
// are still pending in the present state, which will get their real answers.
func givenUp(earlier, present []Call) (list []Call) {
	pending := map[string]int{}
	for i := range present {
		pending[present[i].purpose()]++
	}
	for _, call := range earlier {
		stage := StageOf(&call.Call)
		if purpose := call.purpose(); pending[purpose] > 0 || stage == StageSettle {
			pending[purpose]--
			continue
		}
		switch {
		case call.answered():
		case stage == StageArrive: // the sender has let go of the data
			call.status = callReplied
		default:
			call.status, call.reply = callUnknown, []byte("the world was restored to an earlier state")
		}
		if stage == StageFind || stage == StageOffer {
			x, _ := ParseTransfer(call.Request)
			x.Stage = stageDone
			call.Request = x.Append(nil)
		}
		list = append(list, call)
	}
	return list
}

// purpose identifies a call by what the game sees of it. A transfer keeps it through its stages.
func (c *Call) purpose() string {
	x, err := ParseTransfer(c.Request)
	switch {
	case c.Service != TransferService || err != nil:
		return fmt.Sprintf("%q %q %q", c.Service, c.Request, c.Note)
	case x.Stage == StageArrive || x.Stage == StageSettle:
		return fmt.Sprint(x.Stage, x.Target.Key)
	}
	return fmt.Sprintf("%q %v %q %v", x.Kind, x.To, x.Data, x.Players)
}
