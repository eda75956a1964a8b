package hosting

import "github.com/overtime-server/overtime/game"

// TakesFinalAnswers reports whether a match that has ended may be stepped for the answers of its services. Any other
// game on rows need not look at game.Tick.Intermission, so it would play on, and could hand out its prizes again.
func TakesFinalAnswers(def *game.Def, m game.Match) bool {
	_, awaits := Find[game.Awaiter](m)
	return awaits || def.Intermission
}

// AfterEnd reports whether a match that has ended gets an event: those that keep its list of players right.
func AfterEnd(e game.Event) bool {
	return e.Kind != game.EventCommand && e.Kind != game.EventAdmin && e.Kind != game.EventRename
}

// ChangesSeats reports whether an event is a reason to step such a match.
func ChangesSeats(e game.Event) bool { return e.Kind == game.EventJoin || e.Kind == game.EventLeave }
