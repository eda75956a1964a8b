package loop

import (
	"encoding/binary"
	"errors"
	"time"

	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/journal"
)

// StateReplica is a Replica that reads the core itself, as one that writes to a disk does.
type StateReplica interface {
	Replica
	// State is called with a nil record before the first tick, and then after each call of Record. It must not block,
	// and must neither change nor keep its arguments.
	State(c *Core, rec *journal.Record)
}

// restoreGrace replaces grace in a match that is Config.Restored: its clients have been backing off.
const restoreGrace = 10 * time.Second

// maxLostMessages bounds how far a client may claim to be ahead of a restored match.
const maxLostMessages = 1 << 20

// Header returns how a journal that continues from this state begins. Its settings must not be changed.
func (c *Core) Header() journal.Header { return c.head }

// NextPlayer returns the number of the next player who joins.
func (c *Core) NextPlayer() uint32 { return c.lastNum + 1 }

// Calls returns the pending calls, whose bytes must not be changed.
func (c *Core) Calls() []Call { return c.pending.Calls() }

// Stepped reports whether the last tick ran the game's Step. It does not while the match waits or is paused.
func (c *Core) Stepped() bool { return c.cur.stepped }

// RoundEnded reports whether the last tick ended a round or the match.
func (c *Core) RoundEnded() bool { return c.cur.ended || c.stopped }

// Core returns the state of a match that has left this node, or nil before Done is closed and if it has Hung.
func (m *Match) Core() *Core {
	select {
	case <-m.done:
		if !m.hung {
			return m.core
		}
	default:
	}
	return nil
}

func (m *Match) replicateState(rec *journal.Record) {
	if r, ok := m.cfg.Replica.(StateReplica); ok {
		r.State(m.core, rec)
	}
	if m.cfg.Observe != nil {
		m.cfg.Observe(m.core, rec)
	}
}

// rollback is what a seat of a continued match still tolerates. A state that comes from a disk can be older than what
// the client has seen, so the client's sequence numbers are ahead. The match may have changed nodes again before that
// client returns. Each number may jump once.
type rollback struct {
	attach, command, sample bool
	restoreMark
}

// restoreMark has the number of a player's newest message in the states from which the match has been restored since
// they last connected. Their client may know the following numbers as those of messages that were undone. It is match
// state from journal.Format8 on, so that it outlasts a further restart or change of node.
type restoreMark struct {
	stored        bool
	first, latest uint32 // of those states
}

// with returns the mark after a further restore, from a state with the given newest message.
func (m restoreMark) with(newest uint32) restoreMark {
	if !m.stored {
		m.first = newest
	}
	return restoreMark{stored: true, first: m.first, latest: newest}
}

// markRestore applies a journal.EventRestored.
func (c *Core) markRestore() {
	for _, p := range c.players {
		p.restored = p.restored.with(p.out.next)
	}
}

func (c *Core) appendRestoreMarks(b []byte) []byte {
	le := binary.LittleEndian
	for _, p := range c.players {
		if m := &p.restored; m.stored {
			b = le.AppendUint32(le.AppendUint32(le.AppendUint32(b, p.number), m.first), m.latest)
		}
	}
	return b
}

func (c *Core) loadRestoreMarks(r *codec.Reader) {
	for r.Len() > 0 && !r.Failed() {
		p := c.find(r.Uint32())
		if p == nil {
			r.Require(false)
			return
		}
		p.restored = restoreMark{true, r.Uint32(), r.Uint32()}
	}
}

// allowRollback marks all seats as possibly behind their clients.
func (p *planner) allowRollback(restored bool) {
	p.continued = true
	p.restored = restored && len(p.seats) > 0 && p.core.head.Format.Allows(journal.EventRestored)
	for _, s := range p.seats {
		x := p.core.find(s.number)
		s.behind = rollback{attach: true, command: true, sample: true, restoreMark: x.restored}
		if p.restored {
			s.behind.restoreMark = x.restored.with(x.out.next)
		} else if !x.restored.stored {
			s.behind.first, s.behind.latest = x.out.next, x.out.next
		}
	}
}

// caughtUp notes that a client has its message numbers from this match from now on.
func (p *planner) caughtUp(s *seatOf) {
	if s.behind.stored {
		p.event(journal.Event{Kind: journal.EventCaughtUp, Player: s.number})
	}
	s.behind.attach, s.behind.stored = false, false
}

// catchUp adopts the numbers that a client of a continued match presents. s is nil if the player has no seat.
func (p *planner) catchUp(s *seatOf, a *Attach) {
	switch {
	case !p.continued || !a.Resume || !p.core.head.Format.Allows(journal.EventAdvance):
	case s == nil && a.Player > p.lastNo: // their join was lost; another number tells the client to start over
		p.lastNo = a.Player
		p.event(journal.Event{Kind: journal.EventAdvance, Number: a.Player})
	case s != nil && s.behind.attach && a.Player == s.number && a.Gen >= s.spent:
		p.caughtUp(s)
		had := s.behind.first
		if a.Gen > s.spent { // a welcome has been undone, after which the client got all that the latest state has
			had = s.behind.latest
		}
		s.issued = max(s.issued, a.Gen)
		if a.Message > had && a.Message-had <= maxLostMessages {
			data := binary.LittleEndian.AppendUint32(nil, had)
			p.event(journal.Event{Kind: journal.EventAdvance, Player: s.number, Number: a.Message, Data: data})
		}
	}
}

// advanceNumbers applies a journal.EventAdvance. Messages that were queued since the restore are renumbered.
func (c *Core) advanceNumbers(p *player, e *journal.Event) error {
	switch {
	case e.Player == 0:
		c.lastNum = max(c.lastNum, e.Number)
	case p == nil || len(e.Data) != 4:
		return errors.New("malformed advance event")
	default:
		had := binary.LittleEndian.Uint32(e.Data)
		p.out.ack(had)
		p.out.next += max(e.Number, had) - had
	}
	return nil
}
