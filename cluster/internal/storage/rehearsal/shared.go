package rehearsal

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// saveSharer is what this file uses of the result of structs.Inspect.
type saveSharer interface {
	SaveType() reflect.Type
	SaveLacks(other reflect.Type) []string
	CheckSavePlace() error
}

// CheckSavePlaces returns an error for the first game that keeps its saves where changes to them would be lost. Any
// goroutine may call it.
func CheckSavePlaces(games []game.Def) error {
	for _, def := range games {
		if s := sharerOf(def); s != nil {
			if err := s.CheckSavePlace(); err != nil {
				return fmt.Errorf("game %s: %w", def.Name, err)
			}
		}
	}
	return nil
}

// SharedSaveLosses describes the games whose structs.PlayerSave lacks fields of another game with the same saves. Any
// goroutine may call it.
func SharedSaveLosses(games []game.Def) (lines []string) {
	for _, a := range games {
		for _, b := range games {
			if a.Name == b.Name || host.SaveName(a) != host.SaveName(b) {
				continue
			}
			writer, reader := sharerOf(a), sharerOf(b)
			if writer == nil || reader == nil {
				continue
			}
			if lost := reader.SaveLacks(writer.SaveType()); lost != nil {
				lines = append(lines, fmt.Sprintf("game %s shares its saves with %s, but its type lacks %s, which its "+
					"players would lose: give both games one type of save", b.Name, a.Name, strings.Join(lost, ", ")))
			}
		}
	}
	return lines
}

func sharerOf(def game.Def) saveSharer {
	if !def.Saves {
		return nil
	}
	s, _ := structs.Inspect(typesOf(def))
	return s
}
