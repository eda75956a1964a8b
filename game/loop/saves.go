package loop

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/internal/saves"
	"github.com/overtime-server/overtime/game/journal"
)

// Save is the latest game.Tick.Save of a player.
type Save = pending.Save

// storesSaves reports whether the players of the match have saves.
func (c *Core) storesSaves() bool { return saves.Stored(&c.def, &c.head) }

// Saved implements game.Host.
func (h host) Saved(number uint32) []byte {
	if data, _ := journal.SplitSave(h.markedSave(number)); data != "" {
		return []byte(data)
	}
	return nil
}

// SaveIsLater tells package structs whether a later version of the game has written a player's save.
func (h host) SaveIsLater(number uint32) bool {
	_, later := journal.SplitSave(h.markedSave(number))
	return later != 0
}

// SaveIsEarlier tells package structs whether a player's save has the mark of journal.MarkEarlier.
func (h host) SaveIsEarlier(number uint32) bool {
	return journal.IsEarlier(h.markedSave(number))
}

// Leaver tells package structs who has sent a command, and has left in the same tick.
func (h host) Leaver(number uint32) game.Player {
	p, _ := h.c.presentOrLeaving(number)
	return p
}

func (h host) markedSave(number uint32) string { return h.c.saves.Of(&h.c.cur.saves, number) }

// Save implements game.Host.
func (h host) Save(number uint32, data []byte) { h.c.saves.Save(h.c.savesTick(), number, data) }

// Remark implements saves.Log.
func (h host) Remark(kind, format string, args ...any) { h.c.remark(kind, format, args...) }
