package host

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/game"
)

// Games are the rules that a node has; the first are the default.
type Games []game.Def

// Find finds a game by name; "" is the first. Errors wrap vocab.ErrGame.
func (l Games) Find(name string) (game.Def, error) {
	var names []string
	for _, g := range l {
		if g.Name == name || name == "" {
			return g, nil
		}
		names = append(names, g.Name)
	}
	return game.Def{}, fmt.Errorf("%w: %.40q (this server has %s)", vocab.ErrGame, name, strings.Join(names, ", "))
}

// Loading returns the definition with which loop.Upgrade takes over a match that was created from spec. version runs
// the match or has stored it, and rollback is that version's game.Def.OldestRollback. Loading reports false if there is
// no such game, or if it neither loads that version nor may take the match back.
func (l Games) Loading(name string, version, rollback uint32, spec vocab.MatchSpec) (game.Def, bool) {
	def, err := l.Find(name)
	if err != nil || def.Name != name {
		return game.Def{}, false
	}
	if def.Reversible && rollback != 0 && rollback <= def.Version && def.Version < version {
		def.Loads = []uint32{version}
	}
	def.Seats, def.Hz = cmp.Or(spec.Seats, def.Seats), cmp.Or(spec.TickHz, def.Hz)
	def.SeatHold = cmp.Or(spec.SeatHoldSeconds, def.SeatHold)
	return def, def.CanLoad(version)
}

// MinClients returns each game.Def.MinClient that is set, by game.
func (l Games) MinClients() map[string]uint32 {
	versions := map[string]uint32{}
	for _, def := range l {
		if def.MinClient != 0 {
			versions[def.Name] = def.MinClient
		}
	}
	return versions
}

// SaveName returns the name under which a game's saves are stored. The store calls it their game.
func SaveName(def game.Def) string { return cmp.Or(def.SaveName, def.Name) }

// SaveVersions returns the versions of the games that have a save name, by game. A build of overtime dev counts as its
// author's version.
func (l Games) SaveVersions(name string) map[string]uint32 {
	own := map[string]uint32{}
	for _, def := range l {
		if def.Saves && SaveName(def) == name {
			own[def.Name] = def.ClientVersion()
		}
	}
	return own
}
