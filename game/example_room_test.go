package game_test

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/game"
)

func checkRoom(request []byte) ([]byte, error) {
	wish := struct {
		Map string `json:"map"`
	}{Map: "dust"}
	if len(request) > 0 && json.Unmarshal(request, &wish) != nil {
		return nil, errors.New("the settings are malformed")
	}
	if wish.Map != "dust" && wish.Map != "mill" {
		return nil, errors.New("there is no such map")
	}
	return json.Marshal(wish) // only the map, whatever else the player has sent
}

// The creator of a room may choose its map, and no other setting.
func ExampleDef_room() {
	def := game.Def{Name: "mygame", Version: 1, Room: checkRoom}
	for _, request := range []string{``, `{"map": "mill", "gold": 999}`, `{"map": "moon"}`} {
		if settings, err := def.Room([]byte(request)); err != nil {
			fmt.Println(err)
		} else {
			fmt.Println(string(settings))
		}
	}
	// Output:
	// {"map":"dust"}
	// {"map":"mill"}
	// there is no such map
}
