package matchmaker

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Rules are the rules of all queues, as a file says them (ParseRules). The zero value knows no queue: all have DefaultRules.
type Rules struct {
	Queues map[string]QueueRules
	Other  *QueueRules // for queues that are not named; nil: DefaultRules. In the file it is the queue "*"
}

// For returns the rules of a queue; a queue without a description works, too.
func (r Rules) For(queue string) QueueRules {
	if q, ok := r.Queues[queue]; ok {
		return q
	}
	if r.Other != nil {
		return *r.Other
	}
	return DefaultRules()
}

// QueueRules say which tickets of one queue may play together.
type QueueRules struct {
	Game   string // the one that this queue plays; "": tickets say
	Size   int    // players of a match, all teams together, 1 to MostSize; 0: tickets say
	Teams  int    // equal teams, 1 to MaxTeams; 0: one, or what tickets say
	Layout []int  // size of each team, instead of Size and Teams

	MinPlayers int           // a match may be made with so few, 0: only full ones,
	ShortAfter time.Duration // once its oldest ticket waits so long
	BotsAfter  time.Duration // after this wait bots take the empty seats, even for one player; 0: never

	Roles       map[string]int      // seats of each team by role, up to 8 roles; empty: no roles
	Choices     map[string][]string // values by name; the players of a match accept one value of each
	MaxParty    int                 // players of one ticket; 0: as many as a team has
	EvenParties bool                // every team has a party or none has, and their largest differ by at most one player

	// The queue's owner acts on these.
	Rating     string          // RatingRound, RatingMatch or RatingNone; "" rates a series once, else each round
	ReadyCheck time.Duration   // how long players have to accept a match; 0: they are not asked
	LeaverWait []time.Duration // the wait after a player's first, second... recent offence; the last one repeats

	Skill   Window   // how far the parties of a match may be apart in skill, by the wait of the one that waits longest
	Latency Window   // milliseconds that a ticket accepts, by its own wait
	Regions []string // where matches may be; empty: anywhere
	Equal   []string // attributes in which all tickets of a match agree; not having one is a value, too

	Backfill bool          // running matches may ask for players
	Timeout  time.Duration // a ticket expires after waiting so long

	// What the queue's matches are created with, as in POST /v1/matches. Zero values mean the game's defaults.
	Settings     json.RawMessage
	TickHz       int
	Rounds       int
	PauseSeconds int
	Replay       bool
	Labels       map[string]string
}

// Values of QueueRules.Rating.
const (
	RatingRound = "round" // each round is rated
	RatingMatch = "match" // the match is rated once, at its end
	RatingNone  = "none"
)

const (
	maxReadyCheck  = 10 * time.Minute
	maxLeaverWaits = 16
)

// DefaultRules are for a queue without a description: tickets say which game and size (2 unless said), skills 200 apart at
// first, 600 more every second without end (most who come together are nearer to each other than that in the first cycle; the rest
// should not wait for long), 100 ms of latency at first, 10 more every second up to 300, full matches only,
// backfill, five minutes.
func DefaultRules() QueueRules {
	return QueueRules{
		Skill:      Window{Start: 200, PerSecond: 600},
		Latency:    Window{Start: 100, PerSecond: 10, Max: 300},
		ShortAfter: 10 * time.Second,
		Backfill:   true,
		Timeout:    5 * time.Minute,
	}
}

// fieldError is an error of one setting, so that a file's reader can name its line.
type fieldError struct {
	field string // as in the file
	text  string
}

func (e *fieldError) Error() string { return e.field + ": " + e.text }

func wrong(field, format string, args ...any) error {
	return &fieldError{field, fmt.Sprintf(format, args...)}
}

// Validate reports everything that is wrong, joined; nil if the rules can be used.
func (r QueueRules) Validate() error {
	var errs []error
	bad := func(field, format string, args ...any) { errs = append(errs, wrong(field, format, args...)) }
	if r.Game != "" && !validID(r.Game) {
		bad("game", "%.64q %s", r.Game, idFault(r.Game))
	}
	s, err := makeShape(r.Size, r.Teams, r.Layout)
	if err != nil {
		errs = append(errs, err)
	}
	switch n := s.size(); {
	case r.MinPlayers < 0 || r.MinPlayers > MostSize:
		bad("min_players", "is %d, must be 0 to %d", r.MinPlayers, MostSize)
	case r.MinPlayers > 0 && n > 0 && r.MinPlayers > n:
		bad("min_players", "%d exceeds the %d players of a full match", r.MinPlayers, n)
	}
	if r.ShortAfter < 0 {
		bad("short_after", "must not be negative")
	}
	if r.Timeout < time.Second || r.Timeout > 24*time.Hour {
		bad("timeout", "is %v, must be 1s to 24h", r.Timeout)
	}
	if r.BotsAfter < 0 || r.BotsAfter > 0 && r.BotsAfter >= r.Timeout {
		bad("bots_after", "is %v, must be at least 0s and below the timeout, %v", r.BotsAfter, r.Timeout)
	}
	if r.MaxParty < 0 || r.MaxParty > MaxParty {
		bad("max_party", "is %d, must be 1 to %d", r.MaxParty, MaxParty)
	}
	if r.EvenParties && err == nil && (len(s) < 2 || slices.Min(s) != s.largest()) {
		bad("even_parties", "requires two or more teams of equal size; set size and teams")
	}
	if !slices.Contains([]string{"", RatingRound, RatingMatch, RatingNone}, r.Rating) {
		bad("rating", "is %q, must be %q, %q or %q", r.Rating, RatingRound, RatingMatch, RatingNone)
	}
	if r.ReadyCheck != 0 && (r.ReadyCheck < time.Second || r.ReadyCheck > maxReadyCheck) {
		bad("ready_check", "is %v, must be 1s to 10m", r.ReadyCheck)
	}
	if err == nil {
		errs = append(errs, checkRoles(r.Roles, s))
	}
	errs = append(errs, checkChoices(r.Choices), checkLeaverWait(r.LeaverWait))
	errs = append(errs, r.Skill.check("skill"), r.Latency.check("latency_ms"),
		checkNames("regions", r.Regions, MaxRegions, idFault), checkNames("equal", r.Equal, maxAttributes, idFault))
	return errors.Join(errs...)
}

func checkLeaverWait(waits []time.Duration) error {
	switch {
	case len(waits) > maxLeaverWaits:
		return wrong("leaver_wait", "has %d entries, the maximum is %d", len(waits), maxLeaverWaits)
	case !slices.IsSorted(waits):
		return wrong("leaver_wait", "each wait must be at least as long as the previous one")
	case len(waits) > 0 && (waits[0] < 0 || waits[len(waits)-1] > 24*time.Hour):
		return wrong("leaver_wait", "each wait must be 0s to 24h")
	}
	return nil
}
