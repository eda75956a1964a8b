package script

import (
	"io/fs"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
	"github.com/overtime-server/overtime/game/script/internal/js"
	"github.com/overtime-server/overtime/game/structs"
)

// membersOf returns the exported fields of a struct, with the promoted ones.
func membersOf(t reflect.Type) (names []string) {
	for _, f := range reflect.VisibleFields(t) {
		if f.IsExported() && !f.Anonymous {
			names = append(names, f.Name)
		}
	}
	return names
}

// membersInLibrary returns the members of an interface of overtime/game, with the names that Go would give them.
func membersInLibrary(t *testing.T, file, name string) (names []string) {
	source, err := fs.ReadFile(js.Source, "game/"+file)
	check(t, err)
	body := regexp.MustCompile(`(?ms)^export interface ` + name + `\b.*?^}`).Find(source)
	for _, m := range regexp.MustCompile(`(?m)^  (?:readonly )?(\w)(\w*)`).FindAllSubmatch(body, -1) {
		names = append(names, strings.ToUpper(string(m[1]))+string(m[2]))
	}
	return slices.Compact(names) // of overloads
}

// Whatever a game in Go gains needs a twin in TypeScript, or a decision that it is left to Go. The test of the same
// name in cmd/overtime/internal/scripted has cluster.Config.
func TestMirror(t *testing.T) {
	tick := membersOf(reflect.TypeFor[structs.Tick]())
	for method := range reflect.TypeFor[*structs.Tick]().Methods() {
		tick = append(tick, method.Name)
	}
	for _, x := range []struct {
		name, file string
		inGo       []string
		mirrored   []string // the library has them under the same name
		otherwise  []string // TypeScript has them in another form
		leftToGo   []string
		added      []string // only the library has them
	}{{
		name: "Def", file: "rules.ts", inGo: membersOf(reflect.TypeFor[game.Def]()),
		mirrored: declaration.Mirrored, otherwise: declaration.Derived, leftToGo: declaration.LeftToGo,
	}, {
		name: "Rules", file: "rules.ts", inGo: membersOf(reflect.TypeFor[structs.Rules[struct{}]]()),
		mirrored: strings.Fields(`Def Settings Start Loaded Door Join Joined Renamed Leave Commands Handlers Input
			Step NextDeadline Postpone Messages Result Reveal Bot Bots InputDelay Viewpoint Topics Options Listing`),
		leftToGo: strings.Fields(`Look`),
		added:    strings.Fields(`Room Named Services Scores Transfers Grants Publishes Constants`), // see Go's Def
	}, {
		name: "Tick", file: "tick.ts", inGo: tick,
		mirrored: strings.Fields(`N Hz Dt Now Intermission Predicting Revived Rand Players Events Player RoomHost Lineup
			Lag NewID Shuffle Send SendPredicted After At Cancel Call SetTeam Kick Lock SetAbsent End Finish
			CallOffRound CallOffMatch FinalScore AddPoints BestPoints Emit Log Saw`),
		// The handlers, the methods of transfers and grants, and t.now.
		otherwise: strings.Fields(`Input Answers Save Saved Clock Arrivals Transfer Transferred Grant Invocations
			Publications Options`),
		leftToGo: strings.Fields(`Host Inputs`),
		added:    strings.Fields(`Publish`), // a method of structs.Topic
	}} {
		listed := slices.Concat(x.mirrored, x.otherwise, x.leftToGo)
		sameNames(t, x.name+" in Go", x.inGo, listed)
		sameNames(t, x.name+" in "+x.file, membersInLibrary(t, x.file, x.name), slices.Concat(x.mirrored, x.added))
	}
}

func sameNames(t *testing.T, what string, has, listed []string) {
	t.Helper()
	for _, name := range has {
		if !slices.Contains(listed, name) {
			t.Errorf("%s has %s: mirror it in TypeScript, or list it as left to Go", what, name)
		}
	}
	for i, name := range listed {
		if !slices.Contains(has, name) || slices.Index(listed, name) < i {
			t.Errorf("%s lacks %s, or it is listed twice", what, name)
		}
	}
}
