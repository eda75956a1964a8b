// Toy is the prediction module of the client's tests. A body moves by the first axis. Button 1 fires a shell, which
// flies by 10, and sends a predicted message. Button 2 panics. All rows are the player's.
package main

import (
	"strconv"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/page"
)

const (
	body = iota
	shell
)

type thing struct {
	id   uint32
	kind uint8
	x    int32
}

type match struct {
	game.Match
	me     uint32
	things []thing
}

func (m *match) See(s *game.Sight) {
	m.me, m.things = s.Me, m.things[:0]
	for _, r := range s.Rows {
		m.things = append(m.things, thing{r.ID, r.Kind, r.Values[0]})
		s.Mine(r.ID)
	}
}

func (m *match) Step(t *game.Tick) {
	in, _ := t.Input(m.me)
	for i, x := range m.things {
		m.things[i].x += [...]int32{body: int32(in.Axes[0]), shell: 10}[x.kind]
	}
	switch {
	case in.Buttons == 1 && !in.Repeated:
		m.things = append(m.things, thing{t.NewID(), shell, 0})
		message := `{"type":"shot","value":"early","tick":` + strconv.Itoa(int(t.N)) + `,"key":1}`
		t.Host.(interface{ NotePredicted(game.Channel, []byte) }).NotePredicted(game.All, []byte(message))
	case in.Buttons == 2:
		panic("button 2")
	}
}

func (m *match) Rows(r *game.Rows) {
	for _, x := range m.things {
		r.Add(game.All, x.id, x.kind, x.x)
	}
}

func init() {
	x := []game.Field{{Name: "x", Bits: 16, Linear: true}}
	page.Play(game.Def{
		Kinds: []game.Kind{{Name: "body", Fields: x}, {Name: "shell", Fields: x},
			{Name: "state", Fields: []game.Field{{Name: "$input fire:b", Bits: 1}}}}, // so that bind accepts it
		New: func(game.Setup) (game.Match, error) { return &match{}, nil },
	})
}

func main() {}
