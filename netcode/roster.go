package netcode

import (
	"cmp"
	"math"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/internal/cohort"
	"github.com/overtime-server/overtime/netcode/internal/fanout"
	"github.com/overtime-server/overtime/schema"
)

// roster is who is in a match, as its members are told it: newcomers get the whole list, the others what has changed since. Clients of before that was
// so get the whole list each time; where there are more than game.MaxSeats, that is seldom. Owned by the match's goroutine.
type roster struct {
	all    []schema.RosterEntry // ascending by number
	before []schema.RosterEntry // memory of the list of before
	secret *secretTeams         // nil unless teams are secret; then the lists have none

	log   []rosterChange // oldest first, from the last time but one that changes were sent
	first int            // version of the list before log[0]; each change counts
	told  int            // version at which changes were last sent

	lost map[uint32]uint32 // in a large match: by number, until which tick players whose connection broke are shown as online
	next uint32            // the first of those ticks

	changes  dueTime        // for those
	lists    dueTime        // for the others
	whole    []byte         // the list as a frame; empty: not made since it changed
	deflated []byte         // the same, deflated by itself
	news     map[int][]byte // this tick's changes as frames, by the version that they start from; nil for none
}

// rosterChange is what a line of the list was before it changed.
type rosterChange struct {
	schema.RosterEntry
	absent bool // there was no line of that number
}

func (r *roster) version() int { return r.first + len(r.log) }

// pending reports whether a change has yet to be sent.
func (r *roster) pending() bool { return r.changes.due || r.lists.due || len(r.lost) > 0 }

// find returns the line of a player, or nil.
func (r *roster) find(number uint32) *schema.RosterEntry {
	if i, ok := slices.BinarySearchFunc(r.all, number, func(e schema.RosterEntry, n uint32) int { return cmp.Compare(e.Number, n) }); ok {
		return &r.all[i]
	}
	return nil
}

// dueTime is when something that has changed may be sent again.
type dueTime struct {
	due  bool
	from uint32 // tick
	now  bool   // in this tick
}

// next begins a tick; pause is for how many ticks nothing is sent after it.
func (d *dueTime) next(tick, pause uint32) {
	if d.now = d.due && tick >= d.from; d.now {
		d.due, d.from = false, tick+pause
	}
}

const (
	rostersPerSecond = 4  // at most: one player whose connection breaks again and again would fill everybody's line
	rosterPause      = 10 // seconds between whole lists in a match with more than game.MaxSeats
	rosterDeflates   = 64 // entries from which on a newcomer's list is compressed
	lostPause        = 1  // seconds after which it is told in such a match that a connection broke: most players are back by then
)

// takeRoster notes who is there, and lets members follow the teams that the rules give.
func (m *Match) takeRoster(f *loop.Frame) {
	r := &m.roster
	r.all, r.before = r.before[:0], r.all
	old, large := r.before, m.Config().Seats > game.MaxSeats
	version := r.version()
	if m.Config().Game.SecretTeams {
		r.secret = r.secret.next(f)
	}
	f.Players(func(p game.Player) {
		e := schema.RosterEntry{Number: p.Number, Name: p.Name, Team: p.Team, Online: p.Online, Bot: p.Bot, Spectator: p.Spectator}
		if r.secret != nil {
			e.Team = 0
		}
		for ; len(old) > 0 && old[0].Number < e.Number; old = old[1:] {
			r.log = append(r.log, rosterChange{RosterEntry: old[0]})
		}
		was := rosterChange{schema.RosterEntry{Number: e.Number}, true}
		if len(old) > 0 && old[0].Number == e.Number {
			was, old = rosterChange{RosterEntry: old[0]}, old[1:]
		}
		if large {
			e.Online = r.online(&e, was.Online, f.Tick, lostPause*m.fan.Hz)
		}
		r.all = append(r.all, e)
		if was != (rosterChange{RosterEntry: e}) {
			r.log = append(r.log, was)
		}
	})
	for _, e := range old {
		r.log = append(r.log, rosterChange{RosterEntry: e})
	}
	if r.version() != version {
		r.renew()
	}
	m.followTeams()
}

// renew notes that the list is another one.
func (r *roster) renew() {
	r.changes.due, r.lists.due = true, true
	r.whole, r.deflated = r.whole[:0], r.deflated[:0]
}

// online says how a player of a large match is shown: as online for a while after their connection broke. was: that is how they were shown so far.
func (r *roster) online(e *schema.RosterEntry, was bool, tick, pause uint32) bool {
	if e.Online {
		delete(r.lost, e.Number)
		return true
	}
	until, lost := r.lost[e.Number]
	if !lost && was {
		if r.lost == nil {
			r.lost = map[uint32]uint32{}
		}
		if until = tick + pause; len(r.lost) == 0 {
			r.next = until
		}
		r.lost[e.Number] = until
	}
	return tick < until
}

// lose has those shown as offline who have not come back in time.
func (r *roster) lose(tick uint32) {
	if len(r.lost) == 0 || tick < r.next {
		return
	}
	r.next = math.MaxUint32
	for number, until := range r.lost {
		if tick < until {
			r.next = min(r.next, until)
			continue
		}
		delete(r.lost, number)
		if e := r.find(number); e != nil && e.Online {
			r.log = append(r.log, rosterChange{RosterEntry: *e})
			e.Online = false
			r.renew()
		}
	}
}

// followTeams puts members into the teams that the rules have given them.
func (m *Match) followTeams() {
	for _, x := range m.members {
		p := &x.member.seat.Player
		if team, ok := m.roster.teamOf(p.Number); ok && team != p.Team && !x.over() {
			p.Team = team
			m.fan.Move(&x.member.fan, team)
		}
	}
}

// teamOf returns a player's team, even if it is secret.
func (r *roster) teamOf(number uint32) (team uint32, ok bool) {
	switch e := r.find(number); {
	case e == nil:
		return 0, false
	case r.secret != nil:
		return r.secret.byPlayer[number], true
	default:
		return e.Team, true
	}
}

// rosterGap returns for how many ticks after a change no further one is sent, to clients with or without changes.
func (m *Match) rosterGap(changes bool) uint32 {
	if !changes && m.fan.Seats > game.MaxSeats {
		return rosterPause * m.fan.Hz
	}
	return m.fan.Hz / rostersPerSecond
}

// nextRoster decides who is told of the roster in this tick.
func (m *Match) nextRoster(tick uint32) {
	r := &m.roster
	r.lose(tick)
	r.changes.next(tick, m.rosterGap(true))
	r.lists.next(tick, m.rosterGap(false))
	if r.changes.now {
		r.log = slices.Delete(r.log, 0, r.told-r.first)
		r.first = r.told
		r.told, r.news = r.version(), map[int][]byte{}
	}
}

// since returns what differs from a version of the list that is still in the log.
func (r *roster) since(version int) (changed []schema.RosterEntry, gone []uint32) {
	had := slices.Clone(r.log[version-r.first:])
	slices.SortStableFunc(had, func(a, b rosterChange) int { return cmp.Compare(a.Number, b.Number) })
	for _, was := range slices.CompactFunc(had, func(a, b rosterChange) bool { return a.Number == b.Number }) {
		switch e := r.find(was.Number); {
		case e == nil && !was.absent:
			gone = append(gone, was.Number)
		case e != nil && was != rosterChange{RosterEntry: *e}:
			changed = append(changed, *e)
		}
	}
	return changed, gone
}

// rosterNews returns that as a frame, nil if nothing differs. Those who came in the same tick share it, and so do all who were told last time.
func (m *Match) rosterNews(version int) []byte {
	frame, ok := m.roster.news[version]
	if !ok {
		if changed, gone := m.roster.since(version); len(changed)+len(gone) > 0 {
			frame = fanout.AppendFrame(nil, false, m.writer.RosterChanges(changed, gone))
		}
		m.roster.news[version] = frame
	}
	return frame
}

// sendRoster tells a member what is due.
func (m *Match) sendRoster(x *session, tick uint32) {
	r := &m.roster
	var frame []byte
	switch known := m.knownTo(x); {
	case known != knownTeams{} || x.member.teams != known:
		if !m.secretRosterDue(x, known, tick) {
			return
		}
		frame = m.secretRoster(x, known, tick)
	case x.member.fresh && len(r.all) >= rosterDeflates && x.Class() != cohort.Plain: // who is fresh is in no window yet
		if len(r.deflated) == 0 {
			msg := m.writer.Roster(r.all)
			out, ok := m.srv.deflate.Append(nil, msg)
			if !ok {
				out = msg
			}
			r.deflated = fanout.AppendFrame(r.deflated, ok, out)
		}
		frame = r.deflated
	case x.member.fresh || r.lists.now && !x.changes:
		if len(r.whole) == 0 {
			r.whole = fanout.AppendFrame(r.whole, false, m.writer.Roster(r.all))
		}
		frame = r.whole
	case r.changes.now && x.changes:
		frame = m.rosterNews(x.member.roster)
	default:
		return
	}
	x.member.roster = r.version()
	if frame != nil && x.SendReliable(frame) == nil {
		m.traffic.out.Add(1)
	}
}
