package main

import "github.com/overtime-server/overtime/game"

const inClient = true

// The levels are not in the prediction module. Clients download them, so they need no new module when one changes.
func static(game.Setup) []byte { return nil }
