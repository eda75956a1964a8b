package tavern

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
)

// PropSpeed is the distance that the only prop moves in each move.
const PropSpeed = 10

const editsPerMove = 6

// At returns the state after a number of moves, without the effects of input. No id or number is used twice.
func At(moves int) *Match {
	s := script{Rand: rand.New(rand.NewPCG(1, 2)), lastID: 100}
	m := &Match{Common: Common{
		Moves: int32(moves), Mood: Calm, Prices: map[string]int32{"ale": 2}, Shelves: map[int32][]Item{},
		Props: []Prop{{ID: 1, X: float64(moves * PropSpeed)}},
	}, Boss: &Boss{"Troll", 50}}
	m.Players = []Player{s.player(Me), s.player(s.id())}
	for range moves * editsPerMove {
		if s.IntN(2) == 0 {
			s.editPlayer(&m.Players[s.IntN(len(m.Players))])
		} else {
			s.editMatch(m)
		}
	}
	return m
}

func (m *Match) me() *Player {
	return &m.Players[slices.IndexFunc(m.Players, func(p Player) bool { return p.Number == Me })]
}

type script struct {
	*rand.Rand
	lastID uint32
}

func (s *script) id() uint32    { s.lastID++; return s.lastID }
func (s *script) number() int32 { return s.Int32N(200) - 100 }
func (s *script) word() string  { return []string{"ale", "rope", "sword", "größe", ""}[s.IntN(5)] }
func (s *script) item() Item    { return Item{ID: s.id(), Name: s.word(), Count: s.number()} }
func (s *script) phase() Phase  { return Phase(s.IntN(3)) }

func (s *script) player(number uint32) Player {
	return Player{Pos: Vec{Y: 12.5}, Person: Person{
		Number: number, Name: s.word(), Inventory: []Item{s.item()}, Stats: map[string]int32{"ale": 3},
		Hand: []int32{11, 0, 13}, Secret: fmt.Sprint("secret of ", number),
	}}
}

// edit inserts into a list, removes from it, or moves one of its elements.
func edit[T any](s *script, list []T, create func() T) []T {
	if len(list) == 0 || s.IntN(2) == 0 {
		return slices.Insert(list, s.IntN(len(list)+1), create())
	}
	i := s.IntN(len(list))
	element := list[i]
	if list = slices.Delete(list, i, i+1); s.IntN(2) == 0 {
		list = slices.Insert(list, s.IntN(len(list)+1), element)
	}
	return list
}

func maybe[T any](s *script, value T) *T {
	if s.IntN(3) == 0 {
		return nil
	}
	return &value
}

func (s *script) editMap(m map[string]int32) {
	if s.IntN(3) == 0 {
		delete(m, s.word())
	} else {
		m[s.word()] = s.number()
	}
}

func (s *script) editPlayer(p *Player) {
	switch s.IntN(8) {
	case 0:
		p.Gold = s.number()
	case 1, 2:
		p.Inventory = edit(s, p.Inventory, s.item)
	case 3:
		s.editMap(p.Stats)
	case 4:
		p.Weapon = maybe(s, s.item())
	case 5:
		p.Hand = edit(s, p.Hand, s.number)
	case 6:
		p.Name, p.Secret, p.Pos.Y = s.word(), s.word(), float64(s.number())/2
	case 7:
		for i := range p.Inventory {
			p.Inventory[i].Count += int32(i % 2)
		}
	}
}

func (s *script) editMatch(m *Match) {
	switch s.IntN(12) {
	case 0:
		others := edit(s, slices.Clone(m.Players), func() Player { return s.player(s.id()) })
		if slices.ContainsFunc(others, func(p Player) bool { return p.Number == Me }) {
			m.Players = others
		}
	case 1:
		s.editMap(m.Prices)
	case 2:
		m.Boss = maybe(s, Boss{s.word(), s.number()})
	case 3:
		m.Log = append(m.Log[max(0, len(m.Log)-5):], s.word())
	case 4:
		m.Log = edit(s, m.Log, s.word)
	case 5:
		m.Board[s.IntN(len(m.Board))], m.Corner[s.IntN(len(m.Corner))] = s.number(), int16(s.number())
	case 6: // across the ends of rows
		m.Path = m.Path[:s.IntN(len(m.Path)+1)]
		for range s.IntN(60) {
			m.Path = append(m.Path, s.number())
		}
	case 7:
		m.Grid = edit(s, m.Grid, func() []Phase { return slices.Repeat([]Phase{s.phase()}, s.IntN(3)) })
	case 8:
		m.Stools[s.IntN(len(m.Stools))] = maybe(s, s.item())
	case 9:
		shelf := s.Int32N(4) - 1
		if m.Shelves[shelf] = edit(s, m.Shelves[shelf], s.item); s.IntN(5) == 0 {
			delete(m.Shelves, shelf)
		}
	case 10:
		m.Spare, m.Tally = maybe(s, slices.Repeat([]int32{s.number()}, s.IntN(3))), maybe(s, int64(s.number())<<40)
	case 11:
		m.Phase, m.Mood = s.phase(), []Mood{Calm, Rowdy}[s.IntN(2)]
	}
}

// View returns the state as the player Me sees it, in the form in which package json decodes into an any.
func (m *Match) View() map[string]any { return view(reflect.ValueOf(*m), true).(map[string]any) }

func view(v reflect.Value, visible bool) any {
	switch kind := v.Kind(); {
	case kind == reflect.Slice || kind == reflect.Array:
		list := []any{}
		for i := 0; visible && i < v.Len(); i++ {
			list = append(list, view(v.Index(i), true))
		}
		return list
	case !visible || kind == reflect.Pointer && v.IsNil():
		return nil
	case kind == reflect.Pointer:
		return view(v.Elem(), true)
	case kind == reflect.Map:
		entries := map[string]any{}
		for key, value := range v.Seq2() {
			entries[fmt.Sprint(key)] = view(value, true)
		}
		return entries
	case kind == reflect.Struct:
		fields := map[string]any{}
		for _, f := range reflect.VisibleFields(v.Type()) {
			if show := f.Tag.Get("show"); show != "" {
				isSent := show != "own" || v.FieldByName("Number").Uint() == Me
				fields[strings.ToLower(f.Name)] = view(v.FieldByIndex(f.Index), isSent)
			}
		}
		return fields
	case kind == reflect.String:
		return v.String()
	case kind == reflect.Bool:
		return v.Bool()
	}
	return v.Convert(reflect.TypeFor[float64]()).Float()
}
