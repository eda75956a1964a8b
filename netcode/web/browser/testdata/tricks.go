// Tricks is the card game of the playground's test. It replaces game.go in a new project.
package main

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type Suit uint8

const (
	Clubs Suit = iota
	Hearts
	Spades
)

type Card struct {
	Suit Suit  `show:"all"`
	Rank int32 `show:"all"`
}

type Player struct {
	Number uint32 `show:"player"`
	Online bool   `show:"all"`
	Points int32  `show:"all"`
	Knocks int32  `show:"all"`
	Hand   []Card `show:"own"`
}

type Match struct {
	Players []Player `show:"all"`
	Turn    uint32   `show:"all"`
	Top     *Card    `show:"all"`
	Cards   int32    `show:"all"`
	Deck    []Card
}

type Settings struct{ Cards int32 }

type Entry struct{ Lead int32 }

type Input struct {
	Knock bool `input:"press"`
	Lean  float64
}

type Whisper struct {
	To    uint32
	Text  string
	Cards []Card
}

// Knock is a timer that knocks for a player.
type Knock struct{ For uint32 }

type Dealt struct{ Cards int32 }

type Played struct{ Left int32 }

type Result struct{ Winner uint32 }

func Game() game.Def {
	return structs.Rules[Match]{
		Def: game.Def{
			Name: "mygame", Version: 1, Hz: 10, Seats: 12, Exact: true, Room: room, Pause: 600, SecretTeams: true,
			Clock: true,
		},
		Settings: structs.Settings(Settings{Cards: 3}, func(m *Match, s Settings) error {
			m.Cards = s.Cards
			if s.Cards < 1 || s.Cards > 5 {
				return errors.New("a hand has 1 to 5 cards")
			}
			return nil
		}),
		Options: structs.Options(Entry{}, func(_ *Match, _ game.Visitor, e Entry) error {
			if e.Lead > 9 {
				return errors.New("a lead has up to 9 points")
			}
			return nil
		}, func(m *Match, _ *structs.Tick, p game.Player, e Entry) {
			m.Players = append(m.Players, Player{Number: p.Number, Points: e.Lead})
		}),
		Listing: func(m *Match) any { return map[string]int{"seated": len(m.Players)} },
		Leave: func(m *Match, _ *structs.Tick, n uint32) {
			m.Players = slices.DeleteFunc(m.Players, func(p Player) bool { return p.Number == n })
		},
		Input: structs.Input(func(m *Match, _ *structs.Tick, n uint32, in Input) {
			if in.Knock {
				m.player(n).Knocks++
			}
		}),
		Commands: []structs.Handler[Match]{
			structs.Command("deal", (*Match).deal),
			structs.Request("play", (*Match).play),
			structs.Command("end", func(_ *Match, t *structs.Tick, from uint32, _ struct{}) error {
				t.End(Result{from}) // between rounds, this starts the next
				return nil
			}).DuringPause(),
			structs.Command("whisper", func(_ *Match, t *structs.Tick, _ uint32, w Whisper) error {
				t.Send(game.Own(w.To), w)
				return nil
			}),
			structs.Command("later", func(_ *Match, t *structs.Tick, from uint32, _ struct{}) error {
				t.After(630, Knock{from})
				t.After(1800, Knock{from})
				t.At(t.Now()+8*game.Hour+30*game.Minute, Knock{from})
				return nil
			}),
		},
		Handlers: []structs.Handler[Match]{
			structs.Timer(func(m *Match, _ *structs.Tick, k Knock) { m.player(k.For).Knocks++ }),
		},
		Step: func(m *Match, t *structs.Tick) {
			for i, p := range m.Players {
				m.Players[i].Online = t.Player(p.Number).Online
			}
		},
		Bot: func(m *Match, b *structs.Bot) {
			if m.Turn == b.Player {
				b.Send("play", m.player(b.Player).Hand[0])
			}
		},
		Messages: []any{Dealt{}, Whisper{}},
		Result:   Result{},
	}.Game()
}

func room(request []byte) ([]byte, error) {
	if string(request) == `{"cards":4}` {
		return nil, errors.New("rooms do not play with four cards")
	}
	return request, nil
}

func (m *Match) player(n uint32) *Player {
	return &m.Players[slices.IndexFunc(m.Players, func(p Player) bool { return p.Number == n })]
}

func (m *Match) deal(t *structs.Tick, from uint32, _ struct{}) error {
	if m.Turn != 0 {
		return errors.New("the cards are dealt")
	}
	for i := range int32(63) {
		m.Deck = append(m.Deck, Card{Suit(i % 3), 1 + i/3})
	}
	t.Shuffle(len(m.Deck), func(i, j int) { m.Deck[i], m.Deck[j] = m.Deck[j], m.Deck[i] })
	for i := range m.Players {
		m.Players[i].Hand, m.Deck = slices.Clone(m.Deck[:m.Cards]), m.Deck[m.Cards:]
	}
	m.Turn = from
	t.Send(game.All, Dealt{m.Cards})
	return nil
}

// play wins the match for the first player without cards.
func (m *Match) play(t *structs.Tick, from uint32, c Card) (Played, error) {
	p := m.player(from)
	i := slices.Index(p.Hand, c)
	switch {
	case from != m.Turn:
		return Played{}, errors.New("it is not your turn")
	case i < 0:
		return Played{}, errors.New("you do not have that card")
	}
	p.Hand, m.Top = slices.Delete(p.Hand, i, i+1), &c
	p.Points += c.Rank
	at := slices.IndexFunc(m.Players, func(p Player) bool { return p.Number == from })
	m.Turn = m.Players[(at+1)%len(m.Players)].Number
	if len(p.Hand) == 0 {
		t.Finish(Result{from})
	}
	return Played{int32(len(p.Hand))}, nil
}
