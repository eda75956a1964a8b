package rows

import (
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
)

// This file writes the checkpoints of a large state as changes; see store.Part. The last write of a match is whole.

const (
	// minBase is the size in bytes from which a state is worth it. Each change has a description too.
	minBase = 16 << 10
	// maxChanges bounds the changes after a base, since reading each of them copies the state.
	maxChanges = 256
)

// chain is a base and the changes after it, as far as the database has confirmed them.
type chain struct {
	encoder matchfile.Encoder
	tick    uint32 // of the last write
	room    int    // bytes that further changes may have; 0: the next write is no change
	changes int
	doubt   uint32 // the highest tick of a write that has failed, and so may still replace a base of the same tick
}

// write stores a capture of a match that goes on. It reports false, and no error, if this copy has been fenced off.
func (k *checkpointer) write(m *host.Match, x *capture) (written bool, err error) {
	s, c := k.store, &k.chain
	defer func() {
		if c.tick = x.tick; err != nil {
			c.room, c.doubt = 0, x.tick
		}
	}()
	if len(x.state) < minBase {
		*c = chain{doubt: c.doubt}
		return s.write(s.life, k.encode(m, matchfile.Running, x))
	}
	d := k.describe(m, matchfile.Running, x)
	if change := c.next(d, x); change != nil {
		if written, err = s.write(s.life, change); written || err != nil {
			return written, err
		}
	}
	return s.write(s.life, c.restart(d, x))
}

// next returns the write of a change, or nil if a base is due.
func (c *chain) next(d *matchfile.Description, x *capture) *store.Checkpoint {
	if c.room == 0 || c.changes == maxChanges || x.tick <= c.tick {
		return nil
	}
	blocks := c.encoder.AppendDiff(matchfile.AppendDescription(nil, d), x.tick, loop.StateOf(x.state))
	if len(blocks) > c.room {
		return nil
	}
	c.room, c.changes = c.room-len(blocks), c.changes+1
	change := checkpointOf(d, blocks)
	change.Part, change.After = store.Change, c.tick
	return change
}

// restart returns the write of a base.
func (c *chain) restart(d *matchfile.Description, x *capture) *store.Checkpoint {
	base := checkpointOf(d, c.encoder.AppendStart(nil, d, &x.header, x.tick, loop.StateOf(x.state)))
	base.Part, c.room, c.changes = store.Base, 0, 0
	if x.tick > c.doubt || c.doubt == 0 {
		c.room = len(base.State)
	}
	return base
}
