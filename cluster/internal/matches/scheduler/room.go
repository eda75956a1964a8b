package scheduler

import (
	"context"
	"maps"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/admission"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
	"github.com/overtime-server/overtime/game/journal"
)

const (
	reserveFor = 2 * time.Second        // how long room is kept for a match
	askTime    = 500 * time.Millisecond // how long a node has to answer

	// partnerShare times Config.MaxMatches is the number of copies from which a node is too busy for its partners.
	partnerShare = 1.5

	// otherVersionPenalty is what a node adds to its load when its rules are of another version than those of a match, and load its states all
	// the same: others come first. A match then changes its rules once, and late, while nodes are updated one by one.
	otherVersionPenalty = 1e6
	// earlierVersionPenalty takes its place if the match would go back, which is the last resort.
	earlierVersionPenalty = 2 * otherVersionPenalty
	// unreadyPenalty comes after both: a match that has to leave its node may wait here, or else end.
	unreadyPenalty = 4 * otherVersionPenalty
)

// Rules say what a node must have to take a match.
type Rules struct {
	Game    string `json:"game,omitempty"`    // whose rules; "": any
	Version uint32 `json:"version,omitempty"` // of the rules that the match has, which the node's own must load; 0: any

	Rollback uint32 `json:"rollback,omitempty"` // game.Def.OldestRollback of that version

	Format journal.Format `json:"-"` // of the match, which the node must know; the node that asks sees to it
}

// RulesOf are those of a match that runs here.
func RulesOf(m *host.Match) Rules {
	h := m.Header()
	return Rules{h.Game, h.Version, m.Config().Game.OldestRollback(), h.Format}
}

// Format returns the format that matches get when they start or continue.
func (s *Scheduler) Format() journal.Format {
	if s.cfg.Format == nil {
		return journal.Previous
	}
	return s.cfg.Format()
}

// knows says whether a node can continue a match of a format.
func (s *Scheduler) knows(node string, f journal.Format) bool {
	if f <= journal.Previous || node == s.peers.ID() {
		return true
	}
	x, ok := s.peers.Node(node)
	return ok && journal.Format(x.Meta.Format) >= f
}

// roomRequest asks a node how busy it is, or to keep room for a match.
type roomRequest struct {
	Match string  `json:"match"`
	Hold  bool    `json:"hold,omitempty"`  // keep room for reserveFor, if
	Limit float64 `json:"limit,omitempty"` // the load is not above this
	Move  bool    `json:"move,omitempty"`  // the match is about to be moved there
	Seats int     `json:"seats,omitempty"` // of the match; 0: the game's default
	Bytes int     `json:"bytes,omitempty"` // of its saved state; 0: not known
	// Partner has a busy node refuse a copy, since others can still be asked.
	Partner bool `json:"partner,omitempty"`
	Rules

	Hz      int           `json:"hz,omitempty"`      // 0: the game's default
	Players int           `json:"players,omitempty"` // see Claim, also for the next four
	For     time.Duration `json:"for,omitempty"`
	Owed    bool          `json:"owed,omitempty"`
	Wake    bool          `json:"wake,omitempty"`
	Leaving []string      `json:"leaving,omitempty"`
	Cores   float64       `json:"cores,omitempty"` // that the match, or its like, needs on the caller; 0: not known
	Trial   bool          `json:"trial,omitempty"` // the caller would ask for one

	spec    vocab.MatchSpec // for that trial
	copied  bool            // the asked node has a copy, which has reserved the memory of the match
	running bool            // it is offered by the node that runs it, so Players has its seats
}

func (in roomRequest) priority() admission.Priority {
	switch {
	case in.Move:
		return admission.Urgent
	case in.Owed:
		return admission.Owed
	case in.Wake, len(in.Leaving) > 0:
		return admission.Preferred
	}
	return admission.Optional
}

type roomResponse struct {
	Status place.Status `json:"status"`
	Load   float64      `json:"load"`            // see usage.load; for a copy, the number of copies here
	Unfit  bool         `json:"unfit,omitempty"` // refused for lack of the rules

	Lacks admission.Shortage `json:"lacks,omitempty"` // why it has refused
}

// penalty says how well this node's rules carry a match: what to add to its load, or that they do not.
func (s *Scheduler) penalty(r Rules) (load float64, unfit bool) {
	if r.Game == "" {
		return 0, false
	}
	if s.unready() {
		load = unreadyPenalty
	}
	if r.Version == 0 {
		_, err := s.host.Games().Find(r.Game)
		return load, err != nil
	}
	def, ok := s.host.Loading(r.Game, r.Version, r.Rollback, vocab.MatchSpec{})
	switch {
	case ok && def.Version < r.Version:
		load += earlierVersionPenalty
	case ok && def.Version > r.Version:
		load += otherVersionPenalty
	}
	return load, !ok
}

func (s *Scheduler) unready() bool { return s.cfg.Unready != nil && s.cfg.Unready() }

// handleReserve tells the load, or keeps room for a match.
func (s *Scheduler) handleReserve(_ context.Context, _ string, in roomRequest) (roomResponse, error) {
	got := s.roomForMatch(in)
	if got.Status == place.Held && in.Move && !s.hasMemory(in, true) {
		s.unreserve(in.Match)
		got.Status, got.Lacks = place.Refused, admission.Memory
	}
	return got, nil
}

func (s *Scheduler) roomForMatch(in roomRequest) (got roomResponse) {
	s.making.Lock()
	defer s.making.Unlock()
	s.expireLocked()
	claim, seats := s.claimLocked(in), s.withDefaults(in).Seats
	until := time.Now().Add(max(reserveFor, in.For))
	r, held := s.reserved[in.Match]
	_, made := s.host.Made(in.Match)
	extra, unfit := s.penalty(in.Rules)
	got.Load = s.usageLocked().load(seats, s.cfg.MaxPlayers) + extra
	if held && until.After(r.until) {
		r.until = until
		s.reserved[in.Match] = r
	}
	switch {
	case held || made || s.starting[in.Match] != nil:
		got.Status = place.Exists
		return got
	case unfit || s.draining.Load():
		got.Status, got.Unfit = place.Refused, unfit
		return got
	case in.Move && s.ledger.Check(s.nodeLocked(), claim, admission.Owed) == admission.CPU:
		got.Load += crowdedPenalty
	}
	switch got.Lacks = s.checkLocked(in); {
	case got.Lacks != "":
		got.Status = place.Refused
	case in.Hold && got.Load > in.Limit:
		got.Status = place.Risen
	case in.Hold:
		got.Status = place.Held
		s.reserved[in.Match] = reservation{Claim: claim, size: seats, until: until}
		got.Load += weight(seats)
	}
	return got
}

// Reserved says whether room is kept for a match, or it is being made.
func (s *Scheduler) Reserved(match string) bool {
	s.making.Lock()
	defer s.making.Unlock()
	s.expireLocked()
	_, held := s.reserved[match]
	return held || s.starting[match] != nil
}

// Use runs start, which starts a match here, and then gives up the room that is kept for it. Calls for one match run
// one at a time. No other match waits, however slow the game's code is.
func (s *Scheduler) Use(match string, start func() error) error {
	done := make(chan struct{})
	s.making.Lock()
	for earlier := s.starting[match]; earlier != nil; earlier = s.starting[match] {
		s.making.Unlock()
		<-earlier
		s.making.Lock()
	}
	s.starting[match] = done
	s.making.Unlock()
	defer func() {
		s.making.Lock()
		defer s.making.Unlock()
		s.unreserveLocked(match)
		delete(s.starting, match)
		close(done)
	}()
	return start()
}

// Drain lets this node take part in nothing new from now on. A match that is just being made is there when it returns.
func (s *Scheduler) Drain() { s.drain(false) }

// Stop is Drain for a node that shuts down: it cannot be undone.
func (s *Scheduler) Stop() { s.drain(true) }

func (s *Scheduler) drain(stop bool) {
	s.making.Lock()
	s.stopping = s.stopping || stop
	s.draining.Store(true)
	starting := maps.Clone(s.starting)
	s.making.Unlock()
	for _, done := range starting {
		<-done
	}
}

// Undrain undoes Drain. It reports false after Stop.
func (s *Scheduler) Undrain() (ok bool) {
	s.making.Lock()
	defer s.making.Unlock()
	s.draining.Store(s.stopping)
	return !s.stopping
}

// Draining says that this node drains or stops.
func (s *Scheduler) Draining() bool { return s.draining.Load() }

// handleStand says how many copies of matches this node has, or keeps room for one more.
func (s *Scheduler) handleStand(_ context.Context, _ string, in roomRequest) (roomResponse, error) {
	got := s.roomForCopy(in)
	if got.Status == place.Held && !s.hasMemory(in, true) {
		got.Status = place.Refused // the place expires by itself
	}
	return got, nil
}

func (s *Scheduler) roomForCopy(in roomRequest) (got roomResponse) {
	copies := s.countCopies()
	extra, unfit := s.penalty(in.Rules)
	overloaded := in.Partner && !s.hasCPUForStandby()
	short := in.Game != "" && !unfit && s.lacksMemory(in, false) // only a standby is asked for a game
	crowded := in.Match != "" && !in.Move && s.cfg.Crowded != nil && s.cfg.Crowded(in.Match)
	s.mu.Lock()
	defer s.mu.Unlock()
	copies += len(s.held)
	got.Load = float64(copies) + extra
	busy := overloaded || in.Partner && float64(copies) >= partnerShare*float64(s.cfg.MaxMatches)
	switch {
	case unfit:
		got.Status, got.Unfit = place.Refused, true
	case s.draining.Load(), busy, short, crowded, in.Move && !s.arrivals.expect(in.Match, s.draining.Load):
		got.Status = place.Refused
	case in.Hold && got.Load > in.Limit:
		got.Status = place.Risen
	case in.Hold:
		got.Status = place.Held
		s.held[in.Match] = time.Now()
	}
	return got
}

// HeldCopies returns the matches for whose copy this node keeps room.
func (s *Scheduler) HeldCopies() (matches []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for match, at := range s.held {
		if time.Since(at) <= reserveFor {
			matches = append(matches, match)
		}
	}
	return matches
}

// countCopies returns the number of copies here. It frees the room that was kept for those, or for too long.
func (s *Scheduler) countCopies() int {
	s.mu.Lock()
	held := maps.Clone(s.held)
	s.mu.Unlock()
	for match, at := range held {
		if time.Since(at) > reserveFor || s.cfg.Copied(match) {
			s.mu.Lock()
			if s.held[match] == at {
				delete(s.held, match)
			}
			s.mu.Unlock()
		}
	}
	return s.cfg.Copies()
}

// Arriving says whether a match is still to come that was about to be moved here before this node drained.
func (s *Scheduler) Arriving() bool {
	return s.arrivals.any(func(match string) bool { return s.host.Get(match) != nil })
}
