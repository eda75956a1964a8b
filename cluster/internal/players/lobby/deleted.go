package lobby

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// A deletion removes a player's marks, but does not end their wait for leavers. The match that they were in may still
// report an offence, so the lobby first keeps a tombstone. After keepTombstone it keeps only when each wait ends, until
// it does. Both are stored under the hash of each of the player's ids, because a deletion ends the links between those.

// keepTombstone is no longer than finished tickets are kept: they tell a player's new matches from earlier ones.
const keepTombstone = matchmaker.KeepFor

// Deletion removes the marks of a player.
type Deletion struct {
	Players []string `json:"players"`           // the PlayerKey of each deleted id
	Related []string `json:"related,omitempty"` // of other ids whose offences count for them, and which keep their marks
}

// Tombstone is what the lobby knows of one id of a player who has just been deleted.
type Tombstone struct {
	Player   string   `json:"player"`             // see PlayerKey
	Group    []string `json:"group"`              // all that were deleted together
	At       int64    `json:"at"`                 // Unix nanoseconds
	Offences []Mark   `json:"offences,omitempty"` // from before that; Match is a hash
}

// Waits replaces a Tombstone.
type Waits struct {
	Player string           `json:"player"`          // see PlayerKey
	Until  map[string]int64 `json:"until,omitempty"` // by queue, in Unix nanoseconds
}

func (s *State) tombstone(key string) (t Tombstone, ok bool) {
	e := s.tombstones.byID[key]
	return t, e != nil && json.Unmarshal(e.Data, &t) == nil
}

func (s *State) putTombstone(t Tombstone) {
	data, _ := json.Marshal(t) // strings and integers
	s.tombstones.put(&entry{ID: t.Player, At: t.At, Data: data})
	s.tombstones.limit(maxMarked)
	s.tombstones.compact()
}

// add adds offences whose matches are hashes. A repeat keeps the time of the first.
func (t *Tombstone) add(offences ...Mark) {
	for _, k := range offences {
		if !slices.ContainsFunc(t.Offences, func(x Mark) bool { return x.Match == k.Match }) {
			t.Offences = append(t.Offences, k)
		}
	}
	t.Offences = t.Offences[max(0, len(t.Offences)-maxMarks):]
}

// addMarks adds the offences among some marks.
func (t *Tombstone) addMarks(marks ...Mark) {
	for _, k := range marks {
		if k.Kind == Offence {
			t.add(Mark{Queue: k.Queue, Match: shortHash("overtime match " + k.Match), Kind: Offence, At: k.At})
		}
	}
}

func (s *State) delete(d *Deletion) {
	t := Tombstone{Group: d.Players, At: s.now}
	for _, key := range slices.Concat(d.Players, d.Related) {
		earlier, _ := s.tombstone(key)
		t.add(earlier.Offences...)
		t.addMarks(s.marksOf(key)...)
	}
	for _, t.Player = range d.Players {
		s.putTombstone(t)
	}
}

// markDeleted takes a mark if it is from a match that its player had before their deletion, and reports whether it is.
func (s *State) markDeleted(k Mark) bool {
	own, ok := s.tombstone(k.Player)
	if !ok || k.Kind == Unmarked || s.assignedSince(own.At, k) {
		return false
	}
	for _, key := range own.Group {
		if t, ok := s.tombstone(key); ok {
			t.addMarks(k)
			s.putTombstone(t)
		}
	}
	return true
}

// assignedSince reports whether the player of a mark has got its match by a ticket that was made after a time.
func (s *State) assignedSince(since int64, k Mark) bool {
	for _, e := range s.finished.order {
		if e.Match != k.Match {
			continue
		}
		var t Ticket
		_ = json.Unmarshal(e.Data, &t) // archive encoded it
		if t.Since > since && slices.ContainsFunc(t.Members, func(m Member) bool { return PlayerKey(m.ID) == k.Player }) {
			return true
		}
	}
	return false
}

// WaitingAgain returns the tickets of deleted players whom some marks concern, under whichever id they are back.
func (s *State) WaitingAgain(marks []Mark) (list []*Ticket) {
	keys := map[string]bool{}
	for _, k := range marks {
		t, _ := s.tombstone(k.Player)
		for _, key := range t.Group {
			keys[key] = true
		}
	}
	if len(keys) == 0 {
		return nil
	}
	for id, t := range s.players {
		if keys[PlayerKey(id)] {
			list = append(list, t)
		}
	}
	return list
}

// DueWaits returns the Waits that are to replace the oldest tombstones at a time, at most limit.
func (s *State) DueWaits(now int64, rules matchmaker.Rules, limit int) (list []Waits) {
	for e := range s.tombstones.all() {
		if e.At > now-int64(keepTombstone) || len(list) == limit {
			break
		}
		t, _ := s.tombstone(e.ID)
		w := Waits{Player: e.ID, Until: map[string]int64{}}
		for _, k := range t.Offences {
			if end := waitEnd(now, t.Offences, k.Queue, rules.For(k.Queue).LeaverWait); end > now {
				w.Until[k.Queue] = end
			}
		}
		list = append(list, w)
	}
	return list
}

func (s *State) waitsOf(key string) (until map[string]int64) {
	until = map[string]int64{}
	if e := s.waits.byID[key]; e != nil {
		_ = json.Unmarshal(e.Data, &until) // putWaits encoded it
	}
	return until
}

// putWaits adds to the waits of a player, and drops those that have ended. The entry's time is the earliest end.
func (s *State) putWaits(w Waits) {
	until, first := s.waitsOf(w.Player), never.UnixNano()
	for queue, end := range w.Until {
		until[queue] = max(until[queue], end)
	}
	for queue, end := range until {
		if end <= s.now {
			delete(until, queue)
		} else {
			first = min(first, end)
		}
	}
	if delete(s.waits.byID, w.Player); len(until) > 0 {
		data, _ := json.Marshal(until) // strings and integers
		s.waits.put(&entry{ID: w.Player, At: first, Data: data})
		s.waits.limit(maxMarked)
	}
	s.waits.compact()
}

// reduce replaces a tombstone, unless its player has been deleted again meanwhile.
func (s *State) reduce(w Waits) {
	if e := s.tombstones.byID[w.Player]; e != nil && e.At <= s.now-int64(keepTombstone) {
		delete(s.tombstones.byID, w.Player)
		s.tombstones.compact()
	}
	s.putWaits(w)
}

// endedWaits returns the players of whom a wait has ended at a time.
func (s *State) endedWaits(now int64) (keys []string) {
	for _, e := range s.waits.order {
		if e.At <= now && s.waits.byID[e.ID] == e {
			keys = append(keys, e.ID)
		}
	}
	return keys
}

// deletedWaitEnd returns when the wait from before a deletion of an id ends, or 0.
func (s *State) deletedWaitEnd(now int64, player, queue string, waits []time.Duration) int64 {
	if len(waits) == 0 || len(s.tombstones.byID)+len(s.waits.byID) == 0 {
		return 0
	}
	key := PlayerKey(player)
	t, _ := s.tombstone(key)
	return max(waitEnd(now, t.Offences, queue, waits), s.waitsOf(key)[queue])
}
