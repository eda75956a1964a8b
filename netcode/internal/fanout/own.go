package fanout

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/delta"
)

// ownRows is what a player's Own channel held at the state frames that count: the last one, and the last one that they were sent. Those are
// the same for who is sent every frame, so the third snapshot is made for slow players only.
type ownRows struct {
	snapshots [3]*delta.Snapshot // the first is nil for a spectator who has followed no player
	now, sent uint8              // indices
}

// free returns the index of a snapshot that does not count.
func (o *ownRows) free() (i uint8) {
	for i == o.now || i == o.sent {
		i++
	}
	return i
}

// watch takes in a player's own rows of a state frame. That is done for the frames too that they are not sent: a delta over a gap
// needs to know which rows have been there all the time and how they moved, or it says everything anew.
func (f *Fanout) watch(p *Member) {
	own, beside := p.sources()
	switch {
	case p.own.snapshots[0] == nil:
	case p.hasLens():
		f.take(&p.own, game.Own(p.player), own, func(rows []game.Row) []game.Row { return f.withOwnAck(p, rows) })
	default:
		f.take(&p.own, game.Own(p.player), own, nil)
	}
	if p.beside == nil && (f.now.beside || p.hasLens()) && len(f.now.rows.Channel(beside)) > 0 {
		p.beside = new(ownRows)
	}
	if p.beside != nil {
		f.take(p.beside, loop.Beside(p.player), beside, nil)
	}
}

// take builds the next snapshot of a channel; see delta.Snapshot.BuildFrom.
func (f *Fanout) take(o *ownRows, channel, source game.Channel, edit func([]game.Row) []game.Row) {
	i := o.free()
	if o.snapshots[i] == nil {
		o.snapshots[i] = delta.NewSnapshot(f.Tables, channel)
	}
	o.snapshots[i].BuildFrom(f.now.tick, f.now.number, o.snapshots[o.now], f.now.rows, source, edit)
	o.now = i
}

// ownMessage returns what a player must be sent about their own rows, nil if the client predicts them. It is valid until something else
// is encoded.
func (f *Fanout) ownMessage(p *Member, key bool) []byte {
	if now := p.own.snapshots[p.own.now]; now != nil && !key && p.view != nil {
		return p.view.ownMessage(f, now)
	}
	return f.wholeMessage(&p.own, key)
}

// wholeMessage is that for all rows of one channel.
func (f *Fanout) wholeMessage(o *ownRows, key bool) []byte {
	base, now := o.snapshots[o.sent], o.snapshots[o.now]
	switch {
	case now == nil:
		return nil
	case key:
		base = nil
	case !f.now.opt.FullHash && delta.Predicted(base, now):
		return nil
	}
	return f.enc.Encode(base, now, f.now.opt)
}

// ownFrames returns the uncompressed frames about the rows that only this player sees, if there is anything to say.
func (f *Fanout) ownFrames(p *Member, key bool) []byte {
	f.ownBuf = f.ownBuf[:0]
	if msg := f.ownMessage(p, key); msg != nil {
		f.ownBuf = AppendFrame(f.ownBuf, false, msg)
	}
	p.own.sent = p.own.now
	if o := p.beside; o != nil {
		if msg := f.wholeMessage(o, key); msg != nil {
			f.ownBuf = AppendFrame(f.ownBuf, false, msg)
		}
		o.sent = o.now
	}
	return f.ownBuf
}
