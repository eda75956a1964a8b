package loop

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// WithSharedSaves returns a copy of a server's games, in which those that share their saves have what that needs:
// game.Def.SmallSaves and game.Def.MergedSaves.
func WithSharedSaves(games []game.Def) []game.Def {
	all := slices.Clone(games)
	for i, def := range games {
		for k, other := range games {
			same := cmp.Or(def.SaveName, def.Name) == cmp.Or(other.SaveName, other.Name)
			if i == k || !def.Saves || !other.Saves || !same {
				continue
			}
			all[i].SmallSaves = all[i].SmallSaves || other.SaveLimit() == game.MaxSave
			all[i].MergedSaves = all[i].MergedSaves || !declaresSave(def) || !declaresSave(other)
		}
	}
	return all
}

// declaresSave reports whether a game has a structs.PlayerSave.
func declaresSave(def game.Def) bool {
	if def.Unstarted == nil { // a game on rows
		return false
	}
	m, _ := def.Unstarted(game.Setup{})
	typed, ok := hosting.Find[interface{ SaveType() reflect.Type }](m)
	return ok && typed.SaveType() != nil
}

// sharingOf returns journal.Header.SmallSaves and journal.Header.MergedSaves for a game.
func sharingOf(def *game.Def, f journal.Format) (small, merged bool) {
	small = def.Saves && def.SaveLimit() == game.MaxSave && behavior.LongValues.In(f)
	merged = def.Saves && def.MergedSaves && behavior.MergedSaves.In(f)
	return small, merged
}
