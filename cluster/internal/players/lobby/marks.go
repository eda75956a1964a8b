package lobby

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"time"
)

const (
	keepOffence = 24 * time.Hour // for which an offence makes the next wait longer
	keepPlace   = time.Hour      // within which a kept place must be used

	maxMarked = 100_000 // players; beyond, those with the oldest marks are forgotten early
	maxMarks  = 32      // of one player
)

// MarkKind says how a match or a ready check affects a player's next tickets. The values are stored.
type MarkKind uint8

// The kinds of marks.
const (
	Unmarked  MarkKind = iota // removes the mark, as when an absent player comes after all
	Offence                   // they left, never came, or did not accept
	KeptPlace                 // their match fell through, and they were not to blame
	Pardoned                  // it was an offence, but an operator has annulled the match
)

// Mark is what the lobby remembers about one player's part in one match or ready check.
type Mark struct {
	Player string   `json:"player"` // see PlayerKey
	Queue  string   `json:"queue"`
	Match  string   `json:"match"` // or the id of a ready check
	Kind   MarkKind `json:"kind"`
	At     int64    `json:"at"` // Unix nanoseconds

	Waited time.Duration `json:"waited,omitempty"`  // KeptPlace: for that match
	UsedBy int64         `json:"used_by,omitempty"` // KeptPlace: the Since of the ticket that has it
}

// PlayerKey returns the hash under which a player's marks are stored. So no id stays behind if the lobby is down while
// a player is deleted.
func PlayerKey(player string) string { return shortHash("overtime player " + player) }

// Marks returns a new list of a player's marks.
func (s *State) Marks(player string) []Mark {
	if len(s.marks.byID) == 0 {
		return nil
	}
	return s.marksOf(PlayerKey(player))
}

// Marked returns how many players have marks, a tombstone, or a wait from before their deletion.
func (s *State) Marked() int { return len(s.marks.byID) + len(s.tombstones.byID) + len(s.waits.byID) }

// IsMarked reports whether a player is among those.
func (s *State) IsMarked(player string) bool {
	if s.Marked() == 0 {
		return false
	}
	key := PlayerKey(player)
	return cmp.Or(s.marks.byID[key], s.tombstones.byID[key], s.waits.byID[key]) != nil
}

func (s *State) marksOf(key string) (list []Mark) {
	if e := s.marks.byID[key]; e != nil {
		_ = json.Unmarshal(e.Data, &list) // mark encoded it
	}
	return list
}

// mark replaces the player's mark for a match. A repeat keeps the time of the first, and a place is used only once.
func (s *State) mark(k Mark) {
	list := s.marksOf(k.Player)
	switch i := slices.IndexFunc(list, func(x Mark) bool { return x.Match == k.Match }); {
	case i < 0:
		list = append(list, k)
	case list[i].Kind == k.Kind:
		list[i].UsedBy = cmp.Or(list[i].UsedBy, k.UsedBy)
	default:
		list[i] = k
	}
	list = slices.DeleteFunc(list, func(x Mark) bool { return x.Kind == Unmarked || s.now-x.At >= int64(keepOffence) })
	if len(list) == 0 {
		delete(s.marks.byID, k.Player)
		return
	}
	data, _ := json.Marshal(list[max(0, len(list)-maxMarks):]) // strings and integers
	s.marks.put(&entry{ID: k.Player, At: max(s.now, k.At), Data: data})
	s.marks.limit(maxMarked)
	s.marks.compact()
}

// Pardon withdraws the offences of some players in a match.
type Pardon struct {
	Match   string   `json:"match"`
	Players []string `json:"players,omitempty"` // none: everybody
}

// Pardons returns the marks to commit for a Pardon. Without players, it searches all marks.
func (s *State) Pardons(p Pardon) (marks []Mark) {
	var list []Mark
	for _, id := range p.Players {
		list = append(list, s.Marks(id)...)
	}
	if len(p.Players) == 0 {
		match, _ := json.Marshal(p.Match) // a string
		for e := range s.marks.all() {
			if bytes.Contains(e.Data, match) {
				list = append(list, s.marksOf(e.ID)...)
			}
		}
	}
	for _, k := range list {
		if k.Match == p.Match && k.Kind == Offence {
			k.Kind = Pardoned
			marks = append(marks, k)
		}
	}
	return marks
}

// Standing is what the marks of its players mean for a waiting ticket. For a party, the greatest values count.
type Standing struct {
	Delay  time.Duration // from its creation until it may be matched
	Credit time.Duration // waiting time of an earlier ticket
}

// Standing returns that of a ticket, and the marks to commit so that no later ticket gets the same credit. players has
// all ids of each member, and waits is the queue's leaver_wait.
func (s *State) Standing(t *Ticket, players [][]string, waits []time.Duration) (out Standing, used []Mark) {
	for _, ids := range players {
		var marks []Mark
		var end int64
		for _, id := range ids {
			marks, end = append(marks, s.Marks(id)...), max(end, s.deletedWaitEnd(t.Since, id, t.Queue, waits))
		}
		for _, k := range marks {
			switch {
			case k.Queue != t.Queue || k.Kind != KeptPlace:
			case k.UsedBy == t.Since:
				out.Credit = max(out.Credit, k.Waited)
			case k.UsedBy == 0 && t.Since-k.At < int64(keepPlace):
				k.UsedBy = t.Since
				out.Credit, used = max(out.Credit, k.Waited), append(used, k)
			}
		}
		out.Delay = max(out.Delay, time.Duration(max(end, waitEnd(t.Since, marks, t.Queue, waits))-t.Since))
	}
	return out, used
}

// waitEnd returns when the wait ends that follows from a player's marks at a time, or 0. waits is the queue's
// leaver_wait.
func waitEnd(now int64, marks []Mark, queue string, waits []time.Duration) int64 {
	offences, latest := 0, int64(0)
	for _, k := range marks {
		if k.Queue == queue && k.Kind == Offence && now-k.At < int64(keepOffence) {
			offences, latest = offences+1, max(latest, k.At)
		}
	}
	if n := min(offences, len(waits)); n > 0 && waits[n-1] > 0 {
		return latest + int64(waits[n-1])
	}
	return 0
}

// Unreviewed returns the tickets that need a call of SetStanding because they or their rules are new, each once.
func (m *Matcher) Unreviewed() (list []*Ticket) {
	list, m.unreviewed = m.unreviewed, nil
	return list
}

// SetStanding moves a waiting ticket to its place in the queue. It begins to age, and to time out, after its delay.
func (m *Matcher) SetStanding(t *Ticket, s Standing) {
	if m.tickets[t.ID] != t || m.standings[t.ID] == s {
		return
	}
	m.standings[t.ID] = s
	m.setAge(t)
	m.rest(t.ID)
}

// setAge tells the matchmaker and the line since when a ticket waits.
func (m *Matcher) setAge(t *Ticket) {
	s := m.standings[t.ID]
	begin := time.Unix(0, t.Since).Add(s.Delay)
	since := begin.Add(-s.Credit)
	if from := m.timeoutFrom[t.ID]; from.After(begin) {
		begin = from
	}
	m.queues[t.Queue].SetAge(t.ID, since, begin)
	if w := m.line.tickets[t.ID]; w != nil {
		w.since, m.line.unsorted = m.arrivalOf(t), true
	}
}

// Credit returns the waiting time that a waiting ticket has from an earlier one.
func (m *Matcher) Credit(id string) time.Duration { return m.standings[id].Credit }

// Delayed returns what is left of a ticket's wait for leavers.
func (m *Matcher) Delayed(now time.Time, id string) time.Duration {
	if d := m.standings[id].Delay; d > 0 {
		return max(0, time.Unix(0, m.tickets[id].Since).Add(d).Sub(now))
	}
	return 0
}

// DelayedTickets returns the waiting tickets that have had a wait for leavers, in no order.
func (m *Matcher) DelayedTickets() (list []*Ticket) {
	for id, s := range m.standings {
		if s.Delay > 0 {
			list = append(list, m.tickets[id])
		}
	}
	return list
}

// rest keeps a ticket from being matched while it is absent or delayed, and no longer.
func (m *Matcher) rest(id string) {
	t, until := m.tickets[id], time.Unix(0, 0)
	if m.Absent(id) {
		until = never
	} else if d := m.standings[id].Delay; d > 0 {
		until = time.Unix(0, t.Since).Add(d)
	}
	m.queues[t.Queue].Defer(until, id)
}
