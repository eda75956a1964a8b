package main

import (
	"uuid"

	"github.com/overtime-server/overtime/game/structs"
)

var _ = structs.Rules[Calls]{Step: func(*Calls, *structs.Tick) {
	uuid.New()   // want random
	uuid.NewV4() // want random
	uuid.NewV7() // want random
	uuid.Parse("")
}}
