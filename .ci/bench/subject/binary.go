//go:build structs

package main

import "github.com/overtime-server/overtime/game/structs"

func init() { binaryEncoder = encoder{structs.Save, structs.Load} }
