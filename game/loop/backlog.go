package loop

import (
	"encoding/binary"

	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
)

// An outbox has a regular size, beyond which its oldest messages are dropped and counted. From journal.Format5 on, it
// may hold a backlog on top of that for as long as the player keeps acknowledging, so that neither a burst nor a slow
// link loses a message.

// The regular size of an outbox.
const (
	maxKept      = 64   // messages in journal.Format1
	maxKeptLater = 1024 // messages in later formats
	maxKeptBytes = 32 << 10
)

const (
	maxBacklogBytes = 8 << 20 // of all players together; beyond it, the largest backlog is dropped
	backlogSeconds  = 30      // for which a backlog is kept without an acknowledgement
	backlogRate     = 1000    // bytes that a player has to acknowledge for each further second
)

// mostKept returns the regular number of messages in an outbox.
func (c *Core) mostKept() int {
	if c.has(behavior.LongOutbox) {
		return maxKeptLater
	}
	return maxKept
}

// backlog returns by how many bytes the outbox exceeds its regular size.
func (o *outbox) backlog() int { return max(0, len(o.buf)-maxKeptBytes) }

// queue adds a reliable message to a player's outbox.
func (c *Core) queue(p *player, kind uint8, data []byte) {
	before := p.out.backlog()
	p.out.push(kind, data)
	if !c.has(behavior.Backlogs) {
		c.cur.lost += p.out.trim(c.mostKept(), maxKeptBytes)
		return
	}
	if p.out.backlog() == 0 {
		return
	}
	if c.cur.backlog < 0 {
		c.cur.backlog = c.totalBacklog()
	} else {
		c.cur.backlog += p.out.backlog() - before
	}
	if c.cur.backlog > maxBacklogBytes {
		c.dropLargestBacklogs()
	}
}

// acknowledge drops the messages that a player has processed, which extends the time for their backlog.
func (c *Core) acknowledge(p *player, number uint32) {
	o, before := &p.out, len(p.out.buf)
	if o.ack(number); o.overSince == 0 || len(o.buf) == before {
		return
	}
	if o.n <= maxKeptLater && o.backlog() == 0 {
		o.overSince = 0
		return
	}
	o.overSince = min(c.tick, o.overSince+uint32((before-len(o.buf))*c.head.Hz/backlogRate))
}

func (c *Core) totalBacklog() (bytes int) {
	for _, p := range c.players {
		bytes += p.out.backlog()
	}
	return bytes
}

// dropLargestBacklogs brings the backlogs within their bound.
func (c *Core) dropLargestBacklogs() {
	for c.cur.backlog = c.totalBacklog(); c.cur.backlog > maxBacklogBytes; {
		var first *player // an absent player's goes before any other
		for _, p := range c.players {
			if p.out.backlog() > 0 && (first == nil || first.online && !p.online ||
				first.online == p.online && p.out.backlog() > first.out.backlog()) {
				first = p
			}
		}
		largest := &first.out
		c.cur.backlog -= largest.backlog()
		c.cur.lost += largest.trim(maxKeptLater, maxKeptBytes)
		c.remark("game messages lost", "more than %d bytes are waiting for players", maxBacklogBytes)
	}
}

// expireBacklogs drops the backlogs of players who have stopped acknowledging. It is called at the end of each tick.
func (c *Core) expireBacklogs() {
	if !c.has(behavior.Backlogs) {
		return
	}
	for _, p := range c.players {
		switch o := &p.out; {
		case o.n <= maxKeptLater && o.backlog() == 0:
		case o.overSince == 0:
			o.overSince = c.tick
		case c.tick-o.overSince >= backlogSeconds*uint32(c.head.Hz):
			c.cur.lost += o.trim(maxKeptLater, maxKeptBytes)
		}
	}
}

// appendBacklogs saves who has a backlog, and since when.
func (c *Core) appendBacklogs(b []byte) []byte {
	le := binary.LittleEndian
	at, count := len(b), uint32(0)
	b = le.AppendUint32(b, 0)
	for _, p := range c.players {
		if p.out.overSince != 0 {
			b = le.AppendUint32(le.AppendUint32(b, p.number), p.out.overSince)
			count++
		}
	}
	le.PutUint32(b[at:], count)
	return b
}

func (c *Core) loadBacklogs(r *codec.Reader) {
	for n := r.Count(8); n > 0 && !r.Failed(); n-- {
		p := c.find(r.Uint32())
		r.Require(p != nil)
		if p != nil {
			p.out.overSince = r.Uint32()
		}
	}
}
