package declaration

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/wording"
)

// errNeedsGo is wrapped by the error for a feature that is left to Go.
var errNeedsGo = errors.New("that is not available in TypeScript; a game that needs it must be written in Go")

// The exported fields of game.Def, in three lists.
var (
	// Mirrored are those that def has under the same name, in lower camel case.
	Mirrored = strings.Fields(`Name Version Loads MinRollback MinClient Hz Every Seats MostSeats Rounds Pause
		Intermission SeatHold Unattended Watchable TeamViews SecretTeams Overview SightView Replays OpenReplays
		OpenRounds Exact Near Renames Clock Lineup StableIDs Saves SaveName LargeSaves Rewind Worlds WorldLine
		LargePayloads QuickplaySettings`)

	// Derived follow from the rules.
	Derived = strings.Fields(`Reversible Atomic Kinds New Brain Bots PublicSettings Room Door ViewRows Collections
		ExtraAxes Services TypeScript ClientTypes Unstarted Blank TypeInfo Err Named Viewpoint Grants Arrivals
		SmallSaves MergedSaves Language Topics CompleteSettings Options OptionsDoor Listing`)

	// LeftToGo are refused by name.
	LeftToGo = strings.Fields(`Pinned Static`)
)

// parseDef reads the mirrored fields. A game is exact unless it says otherwise.
func parseDef(fields map[string]json.RawMessage) (game.Def, error) {
	def := game.Def{Exact: true}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		switch field := goName(name); {
		case slices.Contains(LeftToGo, field):
			return def, fmt.Errorf("def.%s: %w", name, errNeedsGo)
		case slices.Contains(Derived, field):
			return def, fmt.Errorf("def.%s follows from the rules; remove it from def", name)
		case !slices.Contains(Mirrored, field) || field == name:
			return def, fmt.Errorf("def has no field %q", name)
		default:
			to := reflect.ValueOf(&def).Elem().FieldByName(field)
			if err := DecodeStrictly(fields[name], to.Addr().Interface()); err != nil {
				return def, fmt.Errorf("def.%s cannot be %s", name, fields[name])
			}
		}
	}
	return def, nil
}

// language returns what words messages about the game, once it has its types.
func (g *Game) language() *wording.Language {
	fields := map[string]string{}
	for _, t := range g.Types[1:] {
		for _, f := range t.Fields {
			fields[f.Name], _, _ = strings.Cut(f.Tag.Get("json"), ",")
		}
	}
	return wording.TypeScript(fields)
}
