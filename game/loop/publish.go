package loop

import (
	"bytes"
	"slices"
	"sync/atomic"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// An Info is output like any other: it is built at its tick, and held until that tick is released. It cannot be built
// at the release, because a match with a slow standby or disk has always gone on by then.

// Info returns the node's view of the match as of a released tick. There is a new one each second, and for each tick
// that changes the players, the phase, or the calls and events. It is published before any other output of its tick.
// Quiet ticks that the replica holds back advance only Tick, TickTime and TickMost. Any goroutine.
func (m *Match) Info() *Info { return m.info.Load() }

// Changed returns a channel that is closed when there is a new Info. Call it before reading Info, or a change can be
// missed. The last Info of a match has an Outcome. Any goroutine.
func (m *Match) Changed() <-chan struct{} {
	for {
		if waiters := m.waiters.Load(); waiters != nil {
			return *waiters
		}
		if fresh := make(chan struct{}); m.waiters.CompareAndSwap(nil, &fresh) {
			return fresh
		}
	}
}

// Refresh asks for an Info of a tick or a later one, which otherwise takes up to a second. It adds nothing to the
// journal. Every tick up to that one gets an Info, so it should not be far ahead. Any goroutine.
func (m *Match) Refresh(tick uint32) {
	raise(&m.refresh, tick)
}

// owesInfo reports whether a call of Refresh still needs a tick.
func (m *Match) owesInfo() bool { return m.infos.newest.Tick < m.refresh.Load() }

func raise(mark *atomic.Uint32, tick uint32) {
	for old := mark.Load(); tick > old && !mark.CompareAndSwap(old, tick); {
		old = mark.Load()
	}
}

// maxHeldInfos bounds the Infos that wait for a release. A further one replaces the newest.
const maxHeldInfos = 32

// infoParts is a set of the parts of an Info that are new.
type infoParts uint8

const (
	partState  infoParts = 1 << iota // all but the outbox
	partOutbox                       // Pending.Events and Pending.Calls
)

// heldInfo is an Info that waits for the release of a tick.
type heldInfo struct {
	info  *Info
	parts infoParts
	tick  uint32
	first uint32 // tick of the oldest Info that it has replaced, or its own
}

// infoQueue has the Infos of ticks that are not released. Owned by the match's goroutine.
type infoQueue struct {
	held    []heldInfo // oldest first
	newest  *Info      // held or published
	due     infoParts  // that newest lacks
	delayed bool       // newest lacks a transfer whose player waits for a call
}

// push holds an Info until a tick is released. It reports whether the queue was full.
func (q *infoQueue) push(i *Info, parts infoParts, tick uint32) (full bool) {
	q.newest = i
	if len(q.held) < maxHeldInfos {
		q.held = append(q.held, heldInfo{i, parts, tick, tick})
		return false
	}
	last := &q.held[len(q.held)-1]
	last.info, last.parts, last.tick = i, last.parts|parts, tick
	return true
}

// pop removes the Infos of released ticks, and returns the newest of them or nil. Output may leave up to the tick
// covered, which is lower than released if a released tick's Info was replaced by one that still waits.
func (q *infoQueue) pop(released uint32) (i *Info, parts infoParts, covered uint32) {
	n := 0
	for ; n < len(q.held) && q.held[n].tick <= released; n++ {
		i, parts = q.held[n].info, parts|q.held[n].parts
	}
	q.held = slices.Delete(q.held, 0, n)
	if len(q.held) > 0 && q.held[0].first <= released {
		released = q.held[0].first - 1
	}
	return i, parts, released
}

// publishFirst publishes the Info that a match starts with. Inherited calls and events wait for the first release.
func (m *Match) publishFirst() {
	i := m.describe()
	m.infos.newest = i
	if !m.core.pending.Idle() {
		m.infos.push(i, partOutbox, m.core.tick)
	}
	first := *i
	if m.released() < m.core.tick {
		first.Pending.Events, first.Pending.Calls = nil, nil
	}
	m.publish(&first, partState)
}

// noteTick holds an Info of the tick that was just replicated, if it needs one.
func (m *Match) noteTick(rec *journal.Record) {
	q, periodic := &m.infos, rec.Tick%uint32(m.cfg.Hz) == 0
	if periodic || m.changed(rec) {
		q.due |= partState
	}
	if m.core.changedOutbox() || q.delayed {
		q.due |= partOutbox
	}
	if periodic || q.due != 0 && m.quietness.deferred == 0 {
		m.holdInfo()
	}
}

// holdInfo builds an Info of the last tick, and queues it.
func (m *Match) holdInfo() {
	q := &m.infos
	var i *Info
	parts, tick := q.due, m.core.tick
	switch {
	case m.quietness.deferred > 0: // the replica does not have this tick, so what is due stays due
		i, parts, tick = new(*q.newest), 0, m.gate.recorded
		i.Tick, i.TickTime, i.TickMost = m.core.tick, m.load.took, m.load.slowest()
		if !bytes.Equal(i.Listing, m.listing()) {
			m.Replicate(m.core.tick)
		}
	case parts == partOutbox: // a game may emit in every tick, which must not cost a copy of its players
		i = new(*q.newest)
		i.Pending = m.withOutbox(i.Pending)
	default:
		i = m.describe()
	}
	q.due &^= parts
	if q.push(i, parts, tick) {
		m.cfg.Stats.InfosMerged.Add(1)
	}
}

// changed reports whether a tick needs an Info of its own.
func (m *Match) changed(rec *journal.Record) bool {
	if m.owesInfo() || m.infos.newest.Locked != m.locked() || m.core.cur.moved {
		return true
	}
	i := m.infos.newest
	if i.Lingering != m.core.finale.Lingering() || len(i.Leaving) != len(m.core.saves.Leaving(nil)) {
		return true
	}
	if m.infos.newest.Paused != m.core.paused || m.infos.newest.WantedBots != m.wantedBots() {
		return true
	}
	if m.core.since == rec.Tick || len(m.core.cur.removed) > 0 || m.failure.halted && m.failure.tick == rec.Tick {
		return true
	}
	if m.core.changedOutbox() && m.core.def.Saves && !m.core.head.World && m.core.pending.AwaitsTransfers() {
		return true // a transfer or a grant waits for the saves of this tick
	}
	for i := range rec.Events {
		switch rec.Events[i].Kind {
		case game.EventJoin, game.EventDrop, game.EventReturn, journal.EventStored,
			journal.EventOffer, journal.EventSettle, journal.EventSync, journal.EventForget, journal.EventExpect,
			journal.EventYield, game.EventSave, journal.EventTurnedAway, journal.EventPardon:
			return true
		}
	}
	return false
}

// publishReleased publishes the newest Info that is released, and returns the tick up to which output may follow it.
func (m *Match) publishReleased() uint32 {
	released := m.released()
	if len(m.infos.held) == 0 {
		return released
	}
	i, parts, covered := m.infos.pop(released)
	if i != nil {
		m.publish(i, parts)
	}
	return covered
}

// publish makes an Info the current one, and notifies those who follow its new parts.
func (m *Match) publish(i *Info, parts infoParts) {
	if parts&partState != 0 {
		m.present(i)
	}
	m.info.Store(i)
	if waiters := m.waiters.Swap(nil); waiters != nil {
		close(*waiters)
	}
	if parts&partOutbox != 0 && m.cfg.Dispatch != nil {
		m.cfg.Dispatch()
	}
}

// present tells Config.Present, Config.Saving and Config.Coming of an Info.
func (m *Match) present(i *Info) {
	if m.cfg.Saving != nil { // first, so that a player who leaves is always in one of the lists
		var ids []string
		for _, x := range i.Pending.Saves {
			ids = append(ids, x.ID)
		}
		m.cfg.Saving(ids)
	}
	if m.cfg.Present != nil {
		m.cfg.Present(i.Present)
	}
	if m.cfg.Coming == nil {
		return
	}
	var ids []string
	for _, p := range i.Expected {
		ids = append(ids, p.ID)
	}
	for k := range i.Lineup {
		if e := &i.Lineup[k]; e.Status == game.StatusExpected && !IsStandIn(e.ID) && !slices.Contains(ids, e.ID) {
			ids = append(ids, e.ID)
		}
	}
	for _, in := range i.Inbound {
		ids = append(ids, in.ID)
	}
	m.cfg.Coming(ids)
}
