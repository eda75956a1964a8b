package gametest_test

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type Zone struct {
	Heroes []Hero `show:"all"`
}

type Hero struct {
	Number uint32 `show:"player"`
	Guild  string
}

// Line is a line of the chat. To is the guild whose members get it, or "".
type Line struct{ From, To, Text string }

var Chat = structs.Topic[Line]{Name: "chat"}

// topics says what a zone hears: the lines for everybody, and those for its own players' guilds.
func (m *Zone) topics() []game.TopicKey {
	keys := []game.TopicKey{Chat.Of("")}
	for _, h := range m.Heroes {
		keys = append(keys, Chat.Of(h.Guild))
	}
	return keys
}

// say is a command. If the player sends too much, they get the error.
func (m *Zone) say(t *structs.Tick, player uint32, line Line) error {
	line.From = t.Player(player).Name
	return Chat.Publish(t, line.To, line)
}

// heard runs in each zone that hears the key, also in the one that has published the line.
func (m *Zone) heard(t *structs.Tick, key string, line Line) {
	for _, h := range m.Heroes {
		if key == "" || key == h.Guild {
			t.Send(game.Own(h.Number), line)
		}
	}
}

var zones = structs.Rules[Zone]{
	Def:      game.Def{Name: "zone", Version: 1, Exact: true, Named: checkName},
	Join:     (*Zone).join,
	Leave:    (*Zone).leave,
	Topics:   (*Zone).topics,
	Commands: []structs.Handler[Zone]{structs.Command("say", (*Zone).say)},
	Handlers: []structs.Handler[Zone]{structs.Published(Chat, (*Zone).heard)},
	Messages: []any{Line{}},
}.Game()

func (m *Zone) join(_ *structs.Tick, p game.Player) {
	guilds := map[string]string{"ada": "owls", "bob": "foxes"} // a real game has these in its saves
	m.Heroes = append(m.Heroes, Hero{p.Number, guilds[p.ID]})
}

func (m *Zone) leave(_ *structs.Tick, player uint32) {
	m.Heroes = slices.DeleteFunc(m.Heroes, func(h Hero) bool { return h.Number == player })
}

// Ada talks to the guild of Bob, who is in another match. See docs/logic/topics.md.
func ExampleCluster_topics() {
	c := gametest.NewCluster(zones)
	north, ada, _ := c.Enter(game.Destination{Name: "north"}, game.Player{ID: "ada", Name: "Ada"})
	south, _, _ := c.Enter(game.Destination{Name: "south"}, game.Player{ID: "bob", Name: "Bob"})
	north.Command(ada, []byte(`say {"to":"foxes","text":"psst"}`))
	c.Run(2)
	fmt.Println(len(north.Sent), string(south.Sent[0].Data))
	// Output: 0 {"type":"line","value":{"from":"Ada","to":"foxes","text":"psst"}}
}
