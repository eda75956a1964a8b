package hosting

import "github.com/overtime-server/overtime/game"

// RoundSeed returns game.Setup.Seed for a round of a match, counting from 1.
func RoundSeed(match uint64, round uint32) uint64 {
	if round <= 1 {
		return match
	}
	return game.NewRand(match + uint64(round)*0x9e3779b97f4a7c15).Uint64()
}
