// Package tag is a whole game in one file: players run about, one of them is it, and a touch passes it on for a point.
package tag

import (
	"slices"

	"github.com/overtime-server/overtime/game"
)

// Lengths are in position units.
const (
	side      = 4095 // of the field
	speed     = 24   // of a player, per tick
	reach     = 128  // of an arm
	safeTicks = 30   // after a touch, during which nobody can be tagged
)

const kindPlayer = 0

// Columns of a player's row.
const (
	colNumber = iota
	colX
	colY
	colIt
	colPoints
)

type player struct {
	Number int32
	Row    int32 // id of the player's row
	X, Y   int32
	Points int32
}

type match struct {
	It      int32 // number of the player who is it
	Safe    int32 // tick up to which they can tag nobody
	Players []player
}

// Game returns the definition of tag, ready to be handed to a server.
func Game() game.Def {
	return game.Def{
		Name:    "tag",
		Version: 1,
		Exact:   true,
		Kinds: []game.Kind{{
			Name: "player",
			Past: true,
			Fields: []game.Field{
				colNumber: {Name: "number", Bits: 31},
				colX:      {Name: "x", Bits: 12, Linear: true},
				colY:      {Name: "y", Bits: 12, Linear: true},
				colIt:     {Name: "it", Bits: 31},
				colPoints: {Name: "points", Bits: 31},
			},
		}},
		New:   func(game.Setup) (game.Match, error) { return &match{}, nil },
		Brain: newBrain,
	}
}

func (m *match) Step(t *game.Tick) {
	m.move(t)
	m.touch(t)
}

// move rebuilds the list of players from those who have a seat, and applies their input.
func (m *match) move(t *game.Tick) {
	old := match{Players: m.Players}
	m.Players = nil
	for _, seat := range t.Players {
		if seat.Spectator {
			continue
		}
		p := old.find(int32(seat.Number))
		if p == nil {
			p = &player{
				Number: int32(seat.Number),
				Row:    int32(t.NewID()),
				X:      int32(t.Rand.IntN(side)),
				Y:      int32(t.Rand.IntN(side)),
			}
		}
		in, _ := t.Input(seat.Number)
		p.X = game.Clamp(p.X+int32(in.Axes[0])*speed/32767, 0, side)
		p.Y = game.Clamp(p.Y+int32(in.Axes[1])*speed/32767, 0, side)
		m.Players = append(m.Players, *p)
	}
}

// touch tags the first player within reach of the one who is it.
func (m *match) touch(t *game.Tick) {
	it := m.find(m.It)
	for _, p := range m.Players {
		if it == nil { // nobody is it, or they left
			m.It = p.Number
			return
		}
		x, y := p.X, p.Y
		if saw := t.Saw(uint32(m.It), uint32(p.Row)); saw != nil { // lag compensation
			x, y = saw[colX], saw[colY]
		}
		if p.Number != m.It && int32(t.N) > m.Safe && game.Length(x-it.X, y-it.Y) < reach {
			it.Points++
			m.It = p.Number
			m.Safe = int32(t.N) + safeTicks
			return
		}
	}
}

func (m *match) find(number int32) *player {
	if i := slices.IndexFunc(m.Players, func(p player) bool { return p.Number == number }); i >= 0 {
		return &m.Players[i]
	}
	return nil
}

func (m *match) Rows(r *game.Rows) {
	for _, p := range m.Players {
		r.Add(game.All, uint32(p.Row), kindPlayer, p.Number, p.X, p.Y, m.It, p.Points)
	}
}

// See is the inverse of Rows: client-side prediction starts from the state that it builds.
func (m *match) See(s *game.Sight) {
	*m = match{}
	s.Each(kindPlayer, func(id uint32, row, _ []int32) {
		m.It = row[colIt]
		m.Players = append(m.Players, player{
			Number: row[colNumber],
			Row:    int32(id),
			X:      row[colX],
			Y:      row[colY],
			Points: row[colPoints],
		})
		if uint32(row[colNumber]) == s.Me {
			s.Mine(id)
		}
	})
}

func (m *match) Save(b []byte) []byte { return game.SaveJSON(b, m) }
func (m *match) Load(b []byte) error  { return game.LoadJSON(b, m) }
