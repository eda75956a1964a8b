package script

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// This file is the twin of testdata/twins/vault.ts.

type Purse struct {
	Gold   int64    `show:"own" json:"gold"`
	Visits int32    `json:"visits"`
	Badges []string `json:"badges"`
}

type Thief struct {
	Number uint32  `show:"player"`
	X, Y   float64 `show:"linear,scale=10"`
	Name   string  `show:"all"`
	Role   string  `show:"own"`
	Hand   []uint8 `show:"own"`
	Purse  Purse   `show:"all"`
}

type Trap struct {
	ID   uint32 `show:"id"`
	X    int32  `show:"all"`
	Fuse uint32
}

type Guard struct {
	X     int32 `show:"all"`
	Awake bool  `show:"all"`
}

type Alarm struct {
	Since uint32 `show:"all"`
}

type Match struct {
	Goal    int32            `show:"all"`
	Wins    map[uint32]int32 `show:"all" round:"keep"`
	Thieves []*Thief         `show:"all"`
	Traps   []Trap           `show:"all"`
	Guards  map[string]Guard `show:"all"`
	Dials   [3]int8          `show:"all"`
	Alarm   *Alarm           `show:"all"`
	Deck    []uint8
	Drops   int32 `show:"all"`
}

type Spring struct{ Trap uint32 }

type Sprung struct {
	Trap uint32
	Text string
}

type Offer struct {
	Player uint32
	Card   uint8
}

type Price struct{ Gold int32 }

type Settings struct {
	Goal int32 `show:"all"`
}

type Input struct {
	Turn     float64 `input:"angle"`
	Go, Trap bool
}

type Result struct{ Winner uint32 }

var fence = structs.Service[Offer, Price]{Name: "fence"}

func vault() game.Def {
	return structs.Rules[Match]{
		Def: game.Def{Name: "vault", Version: 1, Seats: 4, Saves: true, Lineup: true, Pause: 1, Exact: true},
		Settings: structs.Settings(Settings{Goal: 40}, func(m *Match, s Settings) error {
			if s.Goal < 1 {
				return errors.New("the goal must be positive")
			}
			m.Goal = s.Goal
			return nil
		}),
		Result: Result{}, Messages: []any{Sprung{}},
		Start: func(m *Match, setup game.Setup) error {
			m.Guards = map[string]Guard{"süd": {X: int32(game.NewRand(setup.Seed).IntN(100))}, "nord": {50, true}}
			return nil
		},
		Door: func(_ *Match, v game.Visitor) error {
			if v.Name == "Police" {
				return fmt.Errorf("no police, even with %d free", v.Free)
			}
			return nil
		},
		Join: (*Match).join, Leave: (*Match).leave, Input: structs.Input((*Match).move), Step: (*Match).step,
		Joined: func(m *Match, _ *structs.Tick, p game.Player) { m.thief(p.Number).Purse.Visits++ },
		Commands: []structs.Handler[Match]{
			structs.Request("draw", (*Match).draw), structs.Command("defuse", (*Match).defuse),
			structs.Await("sell", fence, (*Match).sell),
			structs.Command("taunt", func(_ *Match, t *structs.Tick, number uint32, text string) error {
				t.Send(game.Team(1+number%2), Sprung{Text: text})
				return nil
			}).DuringPause(),
		},
		Handlers: []structs.Handler[Match]{
			structs.PlayerSave((*Match).purse), structs.Timer((*Match).spring), structs.Answer(fence, (*Match).sold),
			structs.Sees(func(m *Match, number uint32, trap *Trap) bool {
				return math.Abs(m.thief(number).X-float64(trap.X)) < 30
			}),
			structs.Sees(func(m *Match, number uint32, g *Guard) bool {
				return g.Awake || m.thief(number).Role == "mole"
			}),
		},
		Bots: func(m *Match) int { return max(0, 3-len(m.Thieves)) },
		Bot: func(view *Match, b *structs.Bot) {
			calls, _ := b.Memory.(int)
			b.Memory = calls + 1
			b.Input(Input{Go: true, Turn: float64(b.Rand.IntN(7) - 3), Trap: len(view.Traps) == 0})
			if (calls+1)%9 == 0 {
				b.Send("draw", struct{}{})
			}
		},
	}.Game()
}

// thief returns one of no number if the player has none.
func (m *Match) thief(number uint32) *Thief {
	if i := slices.IndexFunc(m.Thieves, func(p *Thief) bool { return p.Number == number }); i >= 0 {
		return m.Thieves[i]
	}
	return &Thief{}
}

func (m *Match) purse(number uint32) *Purse {
	if p := m.thief(number); p.Number != 0 {
		return &p.Purse
	}
	return nil
}

func (m *Match) join(t *structs.Tick, p game.Player) {
	t.SetTeam(p.Number, 1+p.Number%2)
	role := "crew"
	if t.Rand.Chance(1, 3) {
		role = "mole"
	}
	m.Thieves = append(m.Thieves, &Thief{
		Number: p.Number, X: float64(t.Rand.Range(0, 99)), Name: fmt.Sprint(p.Name, " of ", t.Player(p.Number).Team),
		Role: role, Purse: Purse{Gold: 5, Badges: []string{}},
	})
}

func (m *Match) leave(t *structs.Tick, number uint32) {
	m.Thieves = slices.DeleteFunc(m.Thieves, func(p *Thief) bool { return p.Number == number })
	m.Dials[2] = int8(len(t.Lineup()))
}

func (m *Match) move(t *structs.Tick, number uint32, in Input) {
	p := m.thief(number)
	if p.Number == 0 {
		return
	}
	if in.Go {
		p.X += game.CosFloat(in.Turn * 40)
		p.Y += game.SinFloat(in.Turn * 40)
	}
	if in.Trap && len(m.Traps) < 5 {
		id := t.NewID()
		m.Traps = append(m.Traps, Trap{id, int32(p.X), t.After(0.2, Spring{id})})
	}
}

func (m *Match) draw(t *structs.Tick, number uint32, _ struct{}) (uint8, error) {
	p := m.thief(number)
	if len(p.Hand) >= 4 {
		return 0, errors.New("your hand is full")
	}
	if len(m.Deck) == 0 {
		m.Deck = []uint8{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}
		t.Shuffle(len(m.Deck), func(i, j int) { m.Deck[i], m.Deck[j] = m.Deck[j], m.Deck[i] })
	}
	card := m.Deck[len(m.Deck)-1]
	m.Deck, p.Hand = m.Deck[:len(m.Deck)-1], append(p.Hand, card)
	return card, nil
}

func (m *Match) defuse(t *structs.Tick, _ uint32, _ struct{}) error {
	if len(m.Traps) == 0 {
		return errors.New("there is no trap")
	}
	m.Dials[0] = -1
	if t.Cancel(m.Traps[0].Fuse) {
		m.Dials[0] = 1
	}
	m.Traps = m.Traps[1:]
	return nil
}

func (m *Match) sell(_ *structs.Tick, number uint32, _ struct{}) (Offer, error) {
	p := m.thief(number)
	if len(p.Hand) == 0 {
		return Offer{}, errors.New("you have no card")
	}
	card := p.Hand[0]
	p.Hand = p.Hand[1:]
	return Offer{number, card}, nil
}

func (m *Match) sold(t *structs.Tick, offer Offer, price Price, err error) error {
	if purse := m.purse(offer.Player); purse != nil && err == nil {
		purse.Gold += int64(price.Gold)
		if len(purse.Badges) == 0 {
			purse.Badges = append(purse.Badges, "first sale")
		}
		t.Send(game.Own(offer.Player), Sprung{Text: "sold"})
	}
	return nil
}

func (m *Match) spring(t *structs.Tick, s Spring) {
	m.Traps = slices.DeleteFunc(m.Traps, func(x Trap) bool { return x.ID == s.Trap })
	if m.Alarm == nil {
		m.Alarm = &Alarm{t.N}
	} else {
		m.Alarm = nil
	}
	t.Send(game.All, Sprung{s.Trap, "päng 💥"})
}

func (m *Match) step(t *structs.Tick) {
	for _, e := range t.Events {
		if e.Kind == game.EventDrop {
			m.Drops++
		}
	}
	for name, g := range m.Guards {
		m.Guards[name] = Guard{(g.X + 1) % 100, g.Awake}
	}
	i := slices.IndexFunc(m.Thieves, func(p *Thief) bool { return p.Purse.Gold >= int64(m.Goal) })
	if i < 0 {
		return
	}
	winner := m.Thieves[i]
	winner.Purse.Gold = 0
	if m.Wins == nil {
		m.Wins = map[uint32]int32{}
	}
	m.Wins[winner.Number]++
	t.Emit("heist", map[string]string{"by": winner.Name})
	t.End(Result{winner.Number})
}

func (m *Match) Scores(scores []game.Score) []game.Score {
	for _, p := range m.Thieves {
		scores = append(scores, game.Score{Player: p.Number, Points: int32(p.Purse.Gold)})
	}
	return scores
}
