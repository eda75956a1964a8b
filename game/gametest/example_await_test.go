package gametest_test

import (
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type Court struct {
	Day int32 `show:"all"`
}

type Petition struct{ Player, Text string }

var Helpdesk = structs.Service[Petition, int32]{Name: "helpdesk"}

// Add structs.Await("petition", Helpdesk, (*Court).petition) to Rules.Commands.
func (m *Court) petition(t *structs.Tick, player uint32, text string) (Petition, error) {
	if text == "" {
		return Petition{}, errors.New("describe your problem")
	}
	return Petition{Player: t.Player(player).ID, Text: text}, nil
}

// A command gets its reply from a service, for which the test has a fake.
func ExampleFake_await() {
	court := structs.Rules[Court]{
		Def:      game.Def{Name: "court", Version: 1},
		Commands: []structs.Handler[Court]{structs.Await("petition", Helpdesk, (*Court).petition)},
	}.Game()
	sim, err := gametest.New(court, game.Setup{})
	if err != nil {
		panic(err)
	}
	sim.Services = map[string]gametest.Service{
		"helpdesk": gametest.Fake(func(Petition) (int32, error) { return 4711, nil }),
	}
	sim.Command(sim.Join(game.Player{ID: "ada"}), []byte(`petition#1 "I am stuck"`))
	sim.Run(2)
	fmt.Println(string(sim.Sent[0].Data))
	// Output: {"id":"1","value":4711}
}
