package lobby

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// How long things are kept.
const (
	ReserveFor  = 30 * time.Second // between the answer to a player and their joining: pages load for a while first
	KeepKey     = 24 * time.Hour
	keepPending = time.Minute // of pending keys and of requests: longer than they are retried
)

// Bounds. Beyond the first a ticket is refused; beyond the others the oldest entries are forgotten early.
const (
	maxQueues       = 10_000
	maxFinished     = 250_000
	maxKeys         = 100_000
	maxReservations = 250_000
)

// ErrKeyReused means that a ticket with this id was made from another request.
var ErrKeyReused = errors.New("the key was already used for a different ticket")

// State is the replicated state. The zero value is empty. It is not safe for concurrent use.
type State struct {
	// Changed, if set, is called by Apply with each ticket that has been added or has finished.
	Changed func(*Ticket)
	// KeysDropped counts the keys that were forgotten early. It is not replicated.
	KeysDropped uint64

	now   int64 // of the latest command
	seq   uint64
	rules *Rules // nil before the first

	waiting map[string]*Ticket
	players map[string]*Ticket // derived: where each player waits
	queues  map[string]int     // derived: waiting tickets by queue

	finished     table // Data is the Ticket as JSON, which is compact and quick to snapshot
	keys         table // Data is the Sum
	pendingKeys  table
	reservations table // by game and player
	requests     table // see Command.Request
	marks        table // by PlayerKey; Data is a list of Mark as JSON
	tombstones   table // by PlayerKey; Data is the Tombstone as JSON
	waits        table // by PlayerKey; Data is Waits.Until as JSON
}

// Apply executes an encoded Command. The result is an error if a command about tickets was refused: ErrKeyReused,
// *matchmaker.BusyError, or matchmaker's ErrFull, ErrNotFound, ErrAssigned or ErrProposal. For a Key it is the Key that
// stands.
func (s *State) Apply(command []byte) any {
	var c Command
	if err := json.Unmarshal(command, &c); err != nil {
		return err
	}
	s.now = max(s.now, c.At)
	switch {
	case s.requests.byID[c.Request] != nil:
		return nil
	case c.Add != nil:
		c.Add.Since = s.now
		return s.remember(c.Request, s.add(c.Add))
	case c.Cancel != "":
		return s.remember(c.Request, s.cancel(c.Cancel))
	case c.Assign != nil:
		return s.assign(c.Assign)
	case c.Key != nil:
		return s.putKey(*c.Key)
	case c.Reserve != nil:
		s.reserve(*c.Reserve)
	case c.Used != nil:
		s.use(c.Used)
	case c.Rules != nil:
		s.rules = c.Rules
	case c.Sweep != nil:
		s.sweep(c.Sweep)
	case c.Merge != nil:
		s.merge(c.Merge)
	case c.Delete != nil:
		s.delete(c.Delete)
	}
	for _, k := range c.Marks {
		if c.Expire != nil || !s.markDeleted(k) { // with Expire, it is from the ready check of a ticket that still waits
			s.mark(k)
		}
	}
	for _, w := range c.Waits {
		s.reduce(w)
	}
	for _, key := range c.Forget {
		delete(s.marks.byID, key)
	}
	for _, x := range c.Expire {
		if t := s.waiting[x.Ticket]; t != nil && t.Seq == x.Seq {
			s.finish(*t, matchmaker.Expired, func(t *Ticket) { t.Reason = x.Reason })
		}
	}
	return nil
}

// remember notes a request that has succeeded, and returns err.
func (s *State) remember(request string, err error) error {
	if err == nil && request != "" {
		s.requests.put(&entry{ID: request, At: s.now})
		s.requests.limit(maxFinished)
	}
	return err
}

func (s *State) add(t *Ticket) error {
	have := s.Ticket(t.ID)
	switch {
	case have == nil || have.State == Cancelled || have.State == matchmaker.Assigned && have.Match == t.Replaces:
		return s.enqueue(t)
	case !t.repeats(have):
		return ErrKeyReused
	}
	return nil
}

// enqueue lets a ticket wait, in place of a finished one with its id.
func (s *State) enqueue(t *Ticket) error {
	for _, m := range t.Members {
		if in := s.players[m.ID]; in != nil {
			return &matchmaker.BusyError{Player: m.ID, Ticket: in.ID, Queue: in.Queue}
		}
	}
	switch n := s.queues[t.Queue]; {
	case n >= matchmaker.MaxTickets:
		return fmt.Errorf("%w: %d tickets are waiting", matchmaker.ErrFull, n)
	case n == 0 && len(s.queues) >= maxQueues:
		return fmt.Errorf("%w: %d queues are in use", matchmaker.ErrFull, maxQueues)
	}
	s.seq++
	t.Seq, t.State = s.seq, matchmaker.Waiting
	delete(s.finished.byID, t.ID)
	s.index(t)
	s.changed(t)
	return nil
}

func (s *State) index(t *Ticket) {
	if s.waiting == nil {
		s.waiting, s.players, s.queues = map[string]*Ticket{}, map[string]*Ticket{}, map[string]int{}
	}
	s.waiting[t.ID] = t
	s.queues[t.Queue]++
	for _, m := range t.Members {
		s.players[m.ID] = t
	}
}

func (s *State) changed(t *Ticket) {
	if s.Changed != nil {
		s.Changed(t)
	}
}

// finish ends a copy of a ticket in a state, after describe has filled in the details.
func (s *State) finish(t Ticket, state matchmaker.State, describe func(*Ticket)) {
	t.State, t.Ended, t.Request = state, s.now, nil
	describe(&t)
	s.archive(&t)
}

// archive stores a finished ticket, in place of a waiting one with its id.
func (s *State) archive(t *Ticket) {
	if was := s.waiting[t.ID]; was != nil {
		delete(s.waiting, t.ID)
		for _, m := range was.Members {
			delete(s.players, m.ID)
		}
		if s.queues[was.Queue]--; s.queues[was.Queue] == 0 {
			delete(s.queues, was.Queue)
		}
		s.changed(t)
	}
	data, _ := json.Marshal(t) // strings and integers
	s.finished.put(&entry{ID: t.ID, At: max(s.now, t.Ended), Match: t.Match, Data: data})
	s.finished.limit(maxFinished)
}

func (s *State) cancel(id string) error {
	switch t := s.Ticket(id); {
	case t == nil || t.State == Cancelled:
		return matchmaker.ErrNotFound
	case t.State == matchmaker.Assigned:
		return matchmaker.ErrAssigned
	default:
		s.finish(*t, Cancelled, func(*Ticket) {})
		return nil
	}
}

func (s *State) assign(a *Assign) error {
	for _, x := range a.Tickets {
		if t := s.waiting[x.Ticket]; t == nil || t.Seq != x.Seq {
			return fmt.Errorf("%w: ticket %s is no longer waiting", matchmaker.ErrProposal, x.Ticket)
		}
	}
	for _, x := range a.Tickets {
		s.finish(*s.waiting[x.Ticket], matchmaker.Assigned, func(t *Ticket) {
			t.Match, t.URL, t.Layout, t.Proposal = a.Match, a.URL, a.Layout, a.Proposal
			t.Members, t.Choices, t.Credit = slices.Clone(t.Members), a.Choices, x.Credit
			for i := range t.Members {
				t.Members[i].Team, t.Members[i].Role = x.Team, a.Roles[t.Members[i].ID]
			}
		})
	}
	return nil
}

func (s *State) putKey(k Key) Key {
	if have, ok := s.Key(k.ID); ok && !have.Pending {
		return have
	}
	into := &s.pendingKeys
	if delete(into.byID, string(k.ID)); !k.Pending {
		into = &s.keys
	}
	into.put(&entry{ID: string(k.ID), At: k.At, Match: k.Match, Data: k.Sum})
	s.KeysDropped += uint64(s.keys.limit(maxKeys))
	s.pendingKeys.limit(maxKeys)
	return k
}

func (s *State) reserve(r Reservation) {
	s.reservations.put(&entry{ID: r.Game + " " + r.Player, At: r.At, Match: r.Match})
	s.reservations.limit(maxReservations)
}

// use marks reservations as used, by an empty match. They expire like the others.
func (s *State) use(list []Reservation) {
	for _, r := range list {
		if e := s.reservations.byID[r.Game+" "+r.Player]; e != nil && e.At == r.At && e.Match == r.Match {
			e.Match = ""
		}
	}
}

func (s *State) sweep(w *Sweep) {
	running := map[string]bool{}
	for _, match := range w.Running {
		running[match] = true
	}
	for _, e := range s.finished.expire(s.now - int64(matchmaker.KeepFor)) {
		if e.ID[0] == keyed && running[e.Match] {
			s.finished.put(&entry{ID: e.ID, At: s.now, Match: e.Match, Data: e.Data})
		}
	}
	s.marks.expire(s.now - int64(keepOffence))
	for _, key := range s.endedWaits(s.now) {
		s.putWaits(Waits{Player: key})
	}
	s.keys.expire(s.now - int64(KeepKey))
	s.pendingKeys.expire(s.now - int64(keepPending))
	s.requests.expire(s.now - int64(keepPending))
	s.reservations.expire(s.now - int64(ReserveFor))
}

// Overdue reports whether a Sweep at a time would forget something. matches are those of the keyed tickets among it: a
// key counts for as long as its match runs.
func (s *State) Overdue(now int64) (due bool, matches []string) {
	before := now - int64(matchmaker.KeepFor)
	for e := range s.finished.all() {
		if e.At > before {
			break
		}
		if e.ID[0] == keyed && e.Match != "" {
			matches = append(matches, e.Match)
		}
	}
	return s.finished.due(before) || s.keys.due(now-int64(KeepKey)) || s.pendingKeys.due(now-int64(keepPending)) ||
		s.requests.due(now-int64(keepPending)) || s.reservations.due(now-int64(ReserveFor)) ||
		s.marks.due(now-int64(keepOffence)) || s.endedWaits(now) != nil, slices.Compact(matches)
}

func (s *State) merge(m *Merge) {
	for _, t := range m.Tickets {
		if have := s.Ticket(t.ID); have != nil && !t.beats(have) {
			continue
		}
		if t.State != matchmaker.Waiting {
			s.archive(t)
			continue
		}
		if err := s.enqueue(t); err != nil {
			s.finish(*t, matchmaker.Expired, func(t *Ticket) { t.Reason = err.Error() })
		}
	}
	for _, k := range m.Keys {
		if have, ok := s.Key(k.ID); ok && !k.Pending && have.Match != k.Match && k.At < have.At {
			delete(s.keys.byID, string(k.ID)) // both lobbies accepted the key: the earlier match stands
		}
		s.putKey(k)
	}
	for _, k := range m.Marks {
		s.mark(k)
	}
	for _, t := range m.Tombstones {
		have, _ := s.tombstone(t.Player)
		t.add(have.Offences...)
		s.putTombstone(t)
	}
	for _, w := range m.Waits {
		s.putWaits(w)
	}
	for _, r := range m.Reservations {
		if have := s.reservations.byID[r.Game+" "+r.Player]; have == nil || have.At < r.At {
			s.reserve(r)
		}
	}
}

// Sizes returns how many finished tickets, keys and reservations are kept.
func (s *State) Sizes() (finished, keys, reservations int) {
	return len(s.finished.byID), len(s.keys.byID), len(s.reservations.byID)
}

// Now returns the time of the latest command, in Unix nanoseconds.
func (s *State) Now() int64 { return s.now }

// Rules returns the queue configuration, or nil before the first. It must not be modified.
func (s *State) Rules() *Rules { return s.rules }

// Ticket returns a ticket in any state, or nil. It must not be modified.
func (s *State) Ticket(id string) *Ticket {
	if e := s.finished.byID[id]; e != nil {
		t := new(Ticket)
		_ = json.Unmarshal(e.Data, t) // archive encoded it
		return t
	}
	return s.waiting[id]
}

// WaitingIn returns the ticket in which a player waits, or nil. It must not be modified.
func (s *State) WaitingIn(player string) *Ticket { return s.players[player] }

// Waiting returns the tickets that wait, in the order of their arrival.
func (s *State) Waiting() []*Ticket {
	return slices.SortedFunc(maps.Values(s.waiting), func(a, b *Ticket) int { return cmp.Compare(a.Seq, b.Seq) })
}

// Key returns what is known of an idempotency key.
func (s *State) Key(id []byte) (Key, bool) {
	e := cmp.Or(s.keys.byID[string(id)], s.pendingKeys.byID[string(id)])
	if e == nil {
		return Key{}, false
	}
	return Key{ID: id, Sum: e.Data, Match: e.Match, At: e.At, Pending: s.keys.byID[e.ID] == nil}, true
}

// Reservations returns the reservations, oldest first, without those that are known to be used.
func (s *State) Reservations() (list []Reservation) {
	for e := range s.reservations.all() {
		if e.Match == "" {
			continue
		}
		i := strings.LastIndexByte(e.ID, ' ') // a player's id has no space
		list = append(list, Reservation{Game: e.ID[:i], Player: e.ID[i+1:], Match: e.Match, At: e.At})
	}
	return list
}
