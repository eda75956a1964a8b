package main

import (
	"math/rand"
	"sort"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/sourcecheck/testdata/games/shared"
	"github.com/overtime-server/overtime/game/structs"
)

func main() { println(shared.ForServices()) }

type Reach struct {
	shared.Bag
	N    int
	Save Save
}

type Save struct{ Gold int }

func (s *Save) ConvertOldSave() { s.Gold = rand.Int() } // want random

type dice interface{ roll() int }

type loaded struct{}

type botDice struct{}

type generic struct{}

func (loaded) roll() int { return rand.Int() } // want random

func (generic) roll() int { return rand.Int() } // want random

func (botDice) roll() int { return rand.Int() }

func rollWith[D dice](d D) int { return d.roll() }

var cup dice = loaded{}

var cards = map[string]struct{ play, botScore func() int }{
	"joker": {
		play:     func() int { return rand.Int() }, // want random
		botScore: func() int { return rand.Int() },
	},
}

var effects = map[int]func(*Reach){}

func register(n int, f func(*Reach)) { effects[n] = f }

func init() { register(rand.Int(), (*Reach).effect) }

func (m *Reach) effect() { m.N = rand.Int() } // want random

func (m *Reach) value() { m.N = rand.Int() } // want random

func (*Reach) pick[T any](all ...T) T { return all[rand.Int()] } // want random

func (*Reach) draw[T, U any]() (T, U) { panic(rand.Int()) } // want random

type shuffled struct{ sort.IntSlice }

func (shuffled) Less(_, _ int) bool { return rand.Int() > 0 } // want random

func (m *Reach) Scores([]game.Score) []game.Score { return make([]game.Score, rand.Int()) } // want random

func wrap[S any](f func(*S)) func(*S, *structs.Tick) {
	println("defining a game")
	return func(s *S, _ *structs.Tick) { f(s) }
}

func reachHandlers() (list []structs.Handler[Reach]) {
	list = append(list, structs.PlayerSave(func(m *Reach, _ uint32) *Save { return &m.Save }))
	return
}

func reach() game.Def {
	r := structs.Rules[Reach]{
		Def:      game.Def{Name: "reach"},
		Commands: structs.Within(func(m *Reach) *shared.Bag { return &m.Bag }, shared.Commands...),
		Handlers: reachHandlers(),
		Bot:      func(m *Reach, _ *structs.Bot) { m.N = rollWith(botDice{}) + cards[""].botScore() },
	}
	r.Step = wrap(func(m *Reach) {
		m.N = cup.roll() + rollWith(generic{}) + cards[""].play()
		effects[m.N](m)
		m.N, _ = m.draw[int, string]()
		m.N = m.pick(1, 2)
		f := m.value
		f()
		sort.Sort(shuffled{})
	})
	return r.Game()
}

var otherMode = structs.Rules[Reach]{
	Def:  game.Def{Name: "other"},
	Step: wrap(func(m *Reach) { m.N = rand.Int() }),
}

type Rows struct{ game.Match }

func (*Rows) Step(*game.Tick) { time.Sleep(1) } // want clock

func (*Rows) Debug() { time.Sleep(1) }

var rows = game.Def{
	Name:   "rows",
	Static: func(game.Setup) []byte { return make([]byte, rand.Int()) }, // want random
	Brain:  func(game.BrainSetup) game.Brain { panic(rand.Int()) },
}
