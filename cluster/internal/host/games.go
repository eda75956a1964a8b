package host

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/game"
)

// Games are the rules that a node has; the first are the default.
type Games []game.Def

// Find finds a game by name; "" is the first. Errors wrap admin.ErrGame.
func (l Games) Find(name string) (game.Def, error) {
	var names []string
	for _, g := range l {
		if g.Name == name || name == "" {
			return g, nil
		}
		names = append(names, g.Name)
	}
	return game.Def{}, fmt.Errorf("%w: %.40q (this node has %s)", admin.ErrGame, name, strings.Join(names, ", "))
}

// Loading finds the rules for a match of another node: of the version that it has, or of another one that loads its states.
func (l Games) Loading(name string, version uint32) (game.Def, bool) {
	for _, g := range l {
		if g.Name == name && g.CanLoad(version) {
			return g, true
		}
	}
	return game.Def{}, false
}

// SaveName returns the name under which a game's saves are stored. The store calls it their game.
func SaveName(def game.Def) string { return cmp.Or(def.SaveName, def.Name) }
