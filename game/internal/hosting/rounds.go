package hosting

import "github.com/overtime-server/overtime/game"

// RoundSeed returns game.Setup.Seed for a round of a match, counting from 1.
func RoundSeed(match uint64, round uint32) uint64 {
	if round <= 1 {
		return match
	}
	return game.NewRand(match + uint64(round)*0x9e3779b97f4a7c15).Uint64()
}

// Previous returns game.Setup.Previous for the round that follows m. With services, the state may hold refusals that
// await their handler, and after a rollback the fields of a later version.
func Previous(def *game.Def, m game.Match) []byte {
	later, ok := m.(interface{ KeepsLaterFields() bool })
	if def.Intermission || len(def.Services) > 0 || ok && later.KeepsLaterFields() {
		return m.Save(nil)
	}
	return nil
}

// LaterVersion returns the version from which a match of package structs has been rolled back, or 0.
func LaterVersion(m game.Match) uint32 {
	if x, ok := m.(interface{ RolledBackFrom() uint32 }); ok {
		return x.RolledBackFrom()
	}
	return 0
}
