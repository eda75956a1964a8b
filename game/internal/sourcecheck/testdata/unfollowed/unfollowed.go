package unfollowed

import (
	"reflect"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

func withStep[S any](name string, step func(*S, *structs.Tick)) game.Def {
	return structs.Rules[S]{Def: game.Def{Name: name}, Step: step}.Game()
}

type (
	Generic struct{}
	Sibling struct{}
	Dynamic struct{}
	Plain   struct{}
	Library struct{}
)

func (*Generic) step(*structs.Tick) {}
func (*Sibling) step(*structs.Tick) {}

var _ = withStep("generic", (*Generic).step)
var _ = withStep("sibling", (*Sibling).step)

var _ = structs.Rules[Dynamic]{
	Def:  game.Def{Name: "dynamic"},
	Step: reflect.ValueOf(nil).Interface().(func(*Dynamic, *structs.Tick)),
}

func command[A any](name string, f func(*Plain, *structs.Tick, uint32, A) error) structs.Handler[Plain] {
	return structs.Command(name, f).DuringPause()
}

var _ = structs.Rules[Plain]{
	Def:      game.Def{Name: "plain"},
	Step:     func(*Plain, *structs.Tick) {},
	Input:    structs.Input(func(*Plain, *structs.Tick, uint32, struct{ X float64 }) {}),
	Commands: []structs.Handler[Plain]{command("say", func(*Plain, *structs.Tick, uint32, string) error { return nil })},
}
