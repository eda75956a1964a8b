// Package finale keeps the end of a match. A match that ends with open calls is closing, whoever has ended it. Its
// result and its scores are fixed, and the game gets only answers and leaves, so that a purchase still reaches its
// save. The package is pure, and does not know the players. Nothing in it is safe for concurrent use.
package finale

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// State says whether a match is closing, and for how long. The zero value is that of a match that runs.
type State struct {
	closing bool // the match has ended, and waits for its calls

	// With behavior.FinalAnswers.
	on       bool
	ordered  bool   // the end has come from outside, and waits for no transfer or grant
	deserted bool   // no person had a seat at the end
	left     uint32 // ticks for which it still waits for services
	scores   []PlayerScore

	// With behavior.FinalPurchases.
	hurried   bool // the node cannot wait beyond left
	lingering bool // the match waits only for buyers, yielded saves and transfers
}

// PlayerScore is a line of the score table with the player's name.
type PlayerScore struct {
	Player uint32 `json:"player,omitempty"` // number in the match; 0 for a team's line
	ID     string `json:"id,omitempty"`
	Name   string `json:"name,omitempty"`
	Team   uint32 `json:"team,omitempty"`
	Points int32  `json:"points"`
}

// Facts say in which tick of which match a transition happens. This package changes none of them.
type Facts struct {
	Head    *journal.Header
	Def     *game.Def
	Game    game.Match
	Pending *pending.State
	Tick    uint32
	Order   Order

	AwaitsSaves bool // events wait for yielded saves
}

// An Order is what a tick's journal.EventStop and journal.EventFinish ask for.
type Order struct {
	given bool
	grace uint32 // ticks for which the match may wait for services
}

// Note applies one of those events.
func (o *Order) Note(e *journal.Event) {
	if !o.given || e.Number < o.grace {
		*o = Order{given: true, grace: e.Number}
	}
}

// Grace returns for how many ticks a match that has ended waits for services.
func Grace(hz int) uint32 { return uint32(calls.MaxAwaitSeconds * hz) }

// Closing reports whether the match has ended with anything to wait for. That stays so when it stops.
func (s *State) Closing() bool { return s.closing }

// On is Closing with behavior.FinalAnswers. Without that, a match waits only for its transfers and grants.
func (s *State) On() bool { return s.on }

// KeepsSeats reports whether the match still waits for services or saves, whose events may need any seat.
func (s *State) KeepsSeats() bool { return s.left > 0 || s.lingering }

// Lingering reports whether the match is over for all but its buyers. That stays so when it stops.
func (s *State) Lingering() bool { return s.lingering }

// Deserted reports whether no person has a seat, which now says, or had one when the match ended.
func (s *State) Deserted(now bool) bool {
	if s.on {
		return s.deserted
	}
	return now
}

// DeferEnd turns the end of a match into its closing, if it has anything to wait for. It reports whether it did.
func (s *State) DeferEnd(f Facts, deserted bool) bool {
	if s.on {
		return false
	}
	if !behavior.FinalAnswers.In(f.Head.Format) {
		waits := !f.Order.given && f.Pending.AwaitsTransfers()
		s.closing = s.closing || waits
		return waits
	}
	next := State{closing: true, on: true, left: Grace(f.Head.Hz), deserted: deserted}
	next.obey(f)
	if !next.delaysEnd(f) {
		return false
	}
	*s = next
	return true
}

// EndTick follows a tick in which the finale was On, and reports whether the match still waits.
func (s *State) EndTick(f Facts) (waits bool) {
	s.obey(f)
	s.left -= min(s.left, 1)
	s.lingering = s.lingering || s.lingers(f) && (s.left == 0 || !concernsAll(f))
	return s.delaysEnd(f)
}

func (s *State) obey(f Facts) {
	if o := f.Order; o.given {
		s.ordered, s.left = true, min(s.left, o.grace)
		s.hurried = s.hurried || o.grace < Grace(f.Head.Hz) && behavior.FinalPurchases.In(f.Head.Format)
	}
}

// lingers reports whether the match waits for an event that is paid for, or holds up a save. Either outlasts Grace.
func (s *State) lingers(f Facts) bool {
	if !behavior.FinalPurchases.In(f.Head.Format) || s.hurried && s.left == 0 {
		return false
	}
	return f.AwaitsSaves || buyers(f).Any()
}

func buyers(f Facts) pending.Buyers {
	return f.Pending.Buyers(pending.Facts{Head: f.Head, Tick: f.Tick}, f.Game, f.Def.Saves && f.Head.HasStore(), false)
}

// concernsAll reports whether a call is open that is no purchase and no transfer. Its answer may be for any player.
func concernsAll(f Facts) bool {
	others := 0
	for _, c := range f.Pending.Calls() {
		if c.Service != pending.TransferService {
			others++
		}
	}
	return others > buyers(f).Purchases()
}

// delaysEnd reports whether a match that has ended still waits.
func (s *State) delaysEnd(f Facts) bool {
	return !s.ordered && f.Pending.AwaitsTransfers() || s.AwaitsServices(f)
}

// AwaitsServices reports whether a match that has ended still waits for an answer of its own services, or a save.
func (s *State) AwaitsServices(f Facts) bool {
	return s.lingers(f) ||
		s.left > 0 && slices.ContainsFunc(f.Pending.Calls(), toService) && takesAnswers(f.Def, f.Game)
}

// Overrun is for a test that steps a match after its end: that is Closing, but not On.
func (s *State) Overrun() { *s = State{closing: true} }

// takesAnswers reports whether a match that has ended may be stepped for the answers of its services. Any other
// game on rows need not look at game.Tick.Intermission, so it would play on, and could hand out its prizes again.
func takesAnswers(def *game.Def, m game.Match) bool {
	_, awaits := hosting.Find[game.Awaiter](m)
	return awaits || def.Intermission
}

// AfterEnd reports whether a match that has ended gets an event: those that keep its list of players right.
func AfterEnd(e game.Event) bool {
	return e.Kind != game.EventCommand && e.Kind != game.EventAdmin && e.Kind != game.EventRename
}

// ChangesSeats reports whether an event is a reason to step such a match.
func ChangesSeats(e game.Event) bool { return e.Kind == game.EventJoin || e.Kind == game.EventLeave }

// toService reports whether a call is to one of the game's own services.
func toService(c pending.Call) bool {
	return c.Service != pending.TransferService && !calls.BuiltIn(&c.Call)
}

// FixScores ends the tick in which a match has begun to close. A game that panics over its scores has none.
func (s *State) FixScores(scores func() []PlayerScore) {
	defer func() { _ = recover() }()
	s.scores = scores()
}

// Scores returns a copy of those.
func (s *State) Scores() []PlayerScore { return slices.Clone(s.scores) }
