// Package sketchrows is the drawing part of package sketch with rows written by hand, for the benchmarks.
package sketchrows

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/overtime-server/overtime/game"
)

type match struct {
	Drawer  uint32
	Players []player
	Strokes [][]int32
	Words   []string
}

type player struct {
	Number uint32
	Name   string
	Score  int32
	Word   string
}

const (
	kindTable = iota
	kindPlayer
	kindWord
	kindPoints
)

const perRow = game.MaxFields - 2

// Game returns the definition.
func Game() game.Def {
	text := func(name string) game.Field { return game.Field{Name: name, Bits: 32, Text: true} }
	number := func(name string) game.Field { return game.Field{Name: name, Bits: 32, Signed: true} }
	points := []game.Field{number("stroke"), number("count")}
	for i := range perRow {
		points = append(points, number("p"+strconv.Itoa(i)))
	}
	return game.Def{
		Name: "sketch", Version: 1, Exact: true, Seats: 8,
		Kinds: []game.Kind{
			kindTable:  {Name: "table", Fields: []game.Field{number("drawer")}},
			kindPlayer: {Name: "player", Fields: []game.Field{text("name"), number("score")}},
			kindWord:   {Name: "word", Fields: []game.Field{text("word")}},
			kindPoints: {Name: "points", Fields: points},
		},
		New: func(game.Setup) (game.Match, error) { return &match{Words: []string{"house", "giraffe"}}, nil },
	}
}

func (m *match) Step(t *game.Tick) {
	for _, e := range t.Events {
		switch argument, draws := bytes.CutPrefix(e.Data, []byte("draw ")); {
		case e.Kind == game.EventJoin:
			m.Players = append(m.Players, player{Number: e.Player, Name: t.Player(e.Player).Name})
		case draws && e.Player == m.Drawer:
			m.draw(argument)
		}
	}
	if m.Drawer == 0 && len(m.Players) > 1 {
		p := &m.Players[t.Rand.IntN(len(m.Players))]
		m.Drawer, p.Word = p.Number, m.Words[t.Rand.IntN(len(m.Words))]
	}
}

func (m *match) draw(argument []byte) {
	var d struct {
		New    bool
		Points []int32
	}
	if json.Unmarshal(argument, &d) != nil {
		return
	}
	if d.New || len(m.Strokes) == 0 {
		m.Strokes = append(m.Strokes, nil)
	}
	last := &m.Strokes[len(m.Strokes)-1]
	*last = append(*last, d.Points...)
}

func (m *match) Rows(r *game.Rows) {
	r.Add(game.All, 0, kindTable, int32(m.Drawer))
	for _, p := range m.Players {
		r.Add(game.All, p.Number, kindPlayer, r.Text(p.Name), p.Score)
		r.Add(game.Own(p.Number), 1, kindWord, r.Text(p.Word))
	}
	id := uint32(1000)
	for i, stroke := range m.Strokes {
		for part := range slices.Chunk(stroke, perRow) {
			id++
			row := r.Put(game.All, id, kindPoints)
			row[0], row[1] = int32(i), int32(copy(row[2:], part))
		}
	}
}

func (m *match) Save(b []byte) []byte { return game.SaveJSON(b, m) }
func (m *match) Load(b []byte) error  { return game.LoadJSON(b, m) }
