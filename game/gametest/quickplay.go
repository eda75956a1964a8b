package gametest

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// Quickplay is [Cluster.EnterWith] for the fullest match that Quickplay has made for the same settings and that takes
// the player, or else for a new one. name is that of the game, by default the first. settings is the JSON that the
// player asks for, or "". Def.Room checks it, in a game with Def.QuickplaySettings.
func (c *Cluster) Quickplay(name, settings string, p game.Player, options string) (*Sim, uint32, error) {
	i := slices.IndexFunc(c.Games, func(g game.Def) bool { return g.Name == name || name == "" })
	if i < 0 {
		return nil, 0, fmt.Errorf("no such game: %q", name)
	}
	if p.ID == "" {
		return nil, 0, errNoID
	}
	def := &c.Games[i]
	chosen, key, err := loop.ChooseSettings(def, []byte(settings))
	if err != nil {
		return nil, 0, err
	}
	pool := slices.DeleteFunc(slices.Clone(c.Matches), func(s *Sim) bool {
		made, open := c.open[s]
		return !open || made != key || s.Def.Name != def.Name || s.harness.Over()
	})
	if k := slices.IndexFunc(pool, func(s *Sim) bool { return s.numberOf(p.ID) != 0 }); k >= 0 {
		return c.enter(pool[k], p, options)
	}
	slices.SortStableFunc(pool, func(a, b *Sim) int { return cmp.Compare(a.harness.FreeSeats(), b.harness.FreeSeats()) })
	for _, s := range pool {
		if s.Locked || s.harness.FreeSeats() <= 0 || s.harness.Bans(p.ID) {
			continue
		}
		if _, refusal := s.admit(p, options); refusal == nil {
			return c.enter(s, p, options)
		}
	}
	s, err := c.Match(game.Destination{Game: def.Name, Settings: chosen})
	if err != nil {
		return nil, 0, err
	}
	c.open[s] = key
	return c.enter(s, p, options)
}
