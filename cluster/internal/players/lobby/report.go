package lobby

import (
	"encoding/json"
	"slices"
	"time"
)

// The owner of a match from a queue reports what its lineup says about each player. Those reports are the one source of
// offences, of kept places (marks.go) and of unused tickets (turnout.go).

// Presence says what has become of a player of a match. For a party, the greatest value counts. Nodes send the values.
type Presence uint8

// The kinds of presence.
const (
	Unknown  Presence = iota // nothing was reported, or nobody at all has come
	Done                     // they are gone, and not to blame
	Playing                  // they are connected
	Stranded                 // the match fell through, or ended before they could come as a replacement
	Awaited                  // they have not connected yet
	Away                     // their seat is held while others play
	NoShow                   // they never came
	Left                     // they have abandoned the others
	Replaced                 // they came before they had missed anything, but a replacement had their seat
)

// Transient reports whether a presence ends by itself. Owners repeat those once a second.
func (p Presence) Transient() bool { return p == Awaited || p == Away }

// awayFor is how long a report of Away counts.
const awayFor = 3 * time.Second

// Report has the players of a match whose presence has changed. It may be repeated, also by another owner.
type Report struct {
	Queue   string              `json:"queue"`
	Match   string              `json:"match"`
	Players map[string]Presence `json:"players"`
}

// seat is the place in a match that this leader has assigned to a player.
type seat struct {
	match    string
	waited   time.Duration
	presence Presence
}

// Report takes a report, and returns the marks to commit.
func (m *Matcher) Report(now time.Time, s *State, r Report) (marks []Mark) {
	var earlier map[string]time.Duration // read when it is first needed
	assigned := func(id string) (waited time.Duration, ok bool) {
		if x := m.turnout.seats.get(id); x != nil && x.match == r.Match {
			return x.waited, true
		}
		if earlier == nil {
			earlier = s.assignedTo(r.Match)
		}
		waited, ok = earlier[id]
		return waited, ok
	}
	strict := len(m.rules.For(r.Queue).LeaverWait) > 0
	for id, p := range r.Players {
		if x := m.turnout.seats.get(id); x != nil && x.match == r.Match {
			x.presence = p
		}
		k, valid := Mark{Queue: r.Queue, Match: r.Match, At: now.UnixNano()}, false
		switch {
		case p == Playing, p == Replaced: // their absence may have been reported already
			m.turnout.countReplacement(now, id, r.Match, p == Replaced)
			valid = true
		case p == Stranded:
			k.Kind = KeptPlace
			k.Waited, valid = assigned(id)
		case !strict:
		case p == Away:
			m.turnout.away.set(r.Queue+" "+id, now.Add(awayFor))
		case p == NoShow: // a match also expects those whose assignment has failed
			k.Kind = Offence
			_, valid = assigned(id)
		case p == Left:
			k.Kind, valid = Offence, true
		}
		if !valid {
			continue
		}
		if was := s.markFor(id, r.Match); was != k.Kind && (was != Pardoned || k.Kind != Offence) {
			k.Player = PlayerKey(id)
			marks = append(marks, k)
		}
	}
	return marks
}

// Away reports whether a match of a queue with a wait for leavers holds a player's seat. They get no other match
// meanwhile, or closing the tab would avoid the wait.
func (m *Matcher) Away(now time.Time, queue, player string) bool {
	return now.Before(m.turnout.away.get(queue + " " + player))
}

func (s *State) markFor(player, match string) MarkKind {
	list := s.Marks(player)
	if i := slices.IndexFunc(list, func(k Mark) bool { return k.Match == match }); i >= 0 {
		return list[i].Kind
	}
	return Unmarked
}

// assignedTo returns how long each player of a match has waited for it. It searches all finished tickets.
func (s *State) assignedTo(match string) map[string]time.Duration {
	waited := map[string]time.Duration{}
	for _, e := range s.finished.order {
		if e.Match != match {
			continue
		}
		var t Ticket
		_ = json.Unmarshal(e.Data, &t) // archive encoded it
		for _, m := range t.Members {
			waited[m.ID] = time.Duration(t.Ended-t.Since) + t.Credit
		}
	}
	return waited
}
