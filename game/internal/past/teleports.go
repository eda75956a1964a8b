package past

import (
	"encoding/binary"
	"maps"

	"github.com/overtime-server/overtime/game/internal/hosting"
)

// teleports has the tick of each row's last teleport. It follows from the frames, and is brought up to date on demand.
type teleports struct {
	last map[rowKey]uint32
	upTo uint32 // the tick of the last frame that was looked at
}

type rowKey struct {
	id   uint32
	kind uint8
}

func keyOf(row []byte) rowKey { return rowKey{binary.LittleEndian.Uint32(row[4:]), row[rowHead-1]} }

// Teleported reports whether the row that Saw has just returned has teleported since, or has gone and come back. Only
// rows with a game.Field.Jump do.
func (p *Past) Teleported() bool {
	if !p.jumps[p.found.kind] {
		return false
	}
	if p.teleports.upTo != p.newest.tick {
		p.findTeleports()
	}
	return p.teleports.last[p.found] > p.foundIn
}

func (p *Past) findTeleports() {
	t, before := &p.teleports, p.frame(0)
	if t.last == nil {
		t.last = map[rowKey]uint32{}
	}
	maps.DeleteFunc(t.last, func(_ rowKey, tick uint32) bool { return tick <= before.tick })
	for f := p.frame(before.next); f.next > 0; before, f = f, p.frame(f.next) {
		for rows := f.rows; f.tick > t.upTo && len(rows) > 0; {
			key := keyOf(rows)
			row := rows[:p.sizes[key.kind]]
			if rows = rows[len(row):]; p.jumps[key.kind] && !p.continues(&before, row) {
				t.last[key] = f.tick
			}
		}
	}
	t.upTo = p.newest.tick
}

// continues reports whether the previous frame has a row nearby, in any channel.
func (p *Past) continues(previous *frame, row []byte) bool {
	fields := p.kinds[row[rowHead-1]].Fields
	return p.search(previous, keyOf(row).id, func(old []byte) bool {
		near := keyOf(old) == keyOf(row)
		for i, at := 0, rowHead; near && i < len(fields); i++ {
			from, _ := value(&fields[i], old, at)
			to, next := value(&fields[i], row, at)
			near, at = !hosting.IsTeleport(&fields[i], from, to), next
		}
		return near
	}) != nil
}
