package gametest_test

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/structs"
)

// hostEffects has a call for each method of a host that changes anything.
var hostEffects = map[string]func(h hosting.Host){
	"NewID":      func(h hosting.Host) { h.NewID() },
	"Send":       func(h hosting.Host) { h.Send(game.All, []byte("1")) },
	"SetTeam":    func(h hosting.Host) { h.SetTeam(1, 2) },
	"Kick":       func(h hosting.Host) { h.Kick(1, "why") },
	"End":        func(h hosting.Host) { h.End([]byte("1")) },
	"Finish":     func(h hosting.Host) { h.Finish([]byte("1")) },
	"CallOff":    func(h hosting.Host) { h.CallOff(nil, true) },
	"SetAbsent":  func(h hosting.Host) { h.SetAbsent(1, true) },
	"FinalScore": func(h hosting.Host) { h.FinalScore(1, 5) },
	"Lock":       func(h hosting.Host) { h.Lock(true) },
	"Save":       func(h hosting.Host) { h.Save(1, []byte("1")) },
	"Emit":       func(h hosting.Host) { h.Emit("event", []byte("1")) },
	"Call":       func(h hosting.Host) { _ = h.Call(game.Call{Service: "shop", Request: []byte("1")}) },
	"Transfer": func(h hosting.Host) {
		_ = h.Transfer(game.Transfer{Players: []uint32{1}, To: game.Destination{Game: "other"}})
	},
	"Publish": func(h hosting.Host) {
		p := game.Publication{TopicKey: game.TopicKey{Topic: "chat"}, Data: []byte("1")}
		_ = h.Publish(p, hosting.Publisher{})
	},
}

// afterCommand returns all that a Sim shows once a command has had an effect, and then returned an error or nil.
func afterCommand(t *testing.T, effect func(hosting.Host), refusal error) []any {
	type state struct {
		N int32 `show:"all"`
	}
	sim, err := gametest.New(structs.Rules[state]{
		Def: game.Def{Name: "effects", Version: 1, Saves: true, Lineup: true},
		Commands: []structs.Handler[state]{
			structs.Command("act", func(_ *state, t *structs.Tick, _ uint32, _ struct{}) error {
				effect(t.Host.(hosting.Host))
				return refusal
			}),
		},
	}.Game(), game.Setup{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	sim.Join(game.Player{ID: "ann"})
	sim.Step()
	sim.Command(1, []byte("act"))
	sim.Step()
	shown := []any{sim.NextID()}
	for field, value := range reflect.ValueOf(sim).Elem().Fields() {
		isEmpty := (value.Kind() == reflect.Slice || value.Kind() == reflect.Map) && value.Len() == 0
		if field.IsExported() && !isEmpty && !slices.Contains([]string{"Def", "Match", "Rows"}, field.Name) {
			shown = append(shown, field.Name, value.Interface())
		}
	}
	return shown
}

// Package structs must notice each effect, and a Sim must forget it. A new method fails here until it is listed.
func TestARefusalUndoesEveryEffectOnTheHost(t *testing.T) {
	others := strings.Fields(`Inputs Lineup Saw Saved NextID SawAt SawByKeyOnly RevisedInput LastInput Repeats
		SaveIsLater SaveIsEarlier Leaver Options Causes NotePredicted`) // they change nothing
	others = append(others, "Log", "DropDelivery", "Reseed") // they outlast a refusal
	nothing, refusal := func(hosting.Host) {}, errors.New("no")
	for method := range reflect.TypeFor[hosting.Host]().Methods() {
		effect := hostEffects[method.Name]
		if effect == nil {
			if !slices.Contains(others, method.Name) {
				t.Errorf("nothing says whether %s has an effect", method.Name)
			}
			continue
		}
		if reflect.DeepEqual(afterCommand(t, effect, nil), afterCommand(t, nothing, nil)) {
			t.Errorf("%s has no effect that a test can see", method.Name)
		}
		got, want := afterCommand(t, effect, refusal), afterCommand(t, nothing, refusal)
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s outlasts a refusal:\n got %v\nwant %v", method.Name, got, want)
		}
	}
}
