package game_test

import (
	"errors"
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/game"
)

// A game that is a Discord Activity accepts the names of its instances, and no others.
func ExampleDef_discordActivity() {
	def := game.Def{
		Name: "mygame", Version: 1,
		Named: func(name string) ([]byte, error) {
			if !strings.HasPrefix(name, "discord:") {
				return nil, errors.New("there is no such match")
			}
			return nil, nil // the default settings
		},
	}
	for _, name := range []string{"discord:i-1-gc-2-3", "tavern"} {
		_, err := def.Named(name)
		fmt.Println(name, err)
	}
	// Output:
	// discord:i-1-gc-2-3 <nil>
	// tavern there is no such match
}
