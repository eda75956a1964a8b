package rehearsal

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type keeper[T any] struct {
	Open bool `show:"all"`
	Save T
}

func keeping[T any](name, saves string) game.Def {
	return structs.Rules[keeper[T]]{
		Def:      game.Def{Name: name, Version: 1, Saves: true, SaveName: saves},
		Handlers: []structs.Handler[keeper[T]]{structs.PlayerSave(func(m *keeper[T], _ uint32) *T { return &m.Save })},
	}.Game()
}

func TestSharedSaveLosses(t *testing.T) {
	lines := SharedSaveLosses([]game.Def{
		keeping[struct{ Gold, Gems int }]("town", ""),
		keeping[struct{ Gold int }]("crypt", "town"),
		keeping[struct{ Laps int }]("race", ""),
	})
	if len(lines) != 1 || !strings.HasPrefix(lines[0], "game crypt shares its saves with town, but its type lacks Gems,") {
		t.Errorf("got %q", lines)
	}
}
