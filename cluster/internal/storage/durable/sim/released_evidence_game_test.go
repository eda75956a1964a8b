package sim

import "github.com/overtime-server/overtime/game"

// pinnedGames returns a version of the game of testdata/4e77b4b4/evidence, which has version 1. Version 2 has another
// level, and refuses the earlier clients.
func pinnedGames(version uint32) []game.Def {
	def := tallyGames()[0]
	def.Name = "pinned-tally"
	def.Pinned, def.Overview = true, true
	level := "first level"
	if version == 2 {
		def.Version, def.Loads = 2, []uint32{1}
		def.MinClient = 2
		level = "second level"
	}
	def.Static = func(game.Setup) []byte { return []byte(level) }
	return []game.Def{def}
}
