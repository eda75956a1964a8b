package game_test

import (
	"errors"
	"fmt"
	"log"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

const secondsPerDay = 24 * 60 * 60

type Nim struct {
	Players []uint32 `show:"all"`
	Sticks  int32    `show:"all"`
	Turn    uint32   `show:"all"` // the player who moves next, or 0
	Timeout uint32   // the id of this turn's timer
}

type TimeUp struct{ Player uint32 }

type NimResult struct{ Winner uint32 }

type NimTurn struct{ Player string }

func (m *Nim) beginTurn(t *structs.Tick, player uint32) {
	t.Cancel(m.Timeout)
	m.Turn = player
	m.Timeout = t.After(3*secondsPerDay, TimeUp{Player: player})
	t.Emit("turn", NimTurn{Player: t.Player(player).ID}) // for a push notification
}

func (m *Nim) take(t *structs.Tick, player uint32, count int32) error {
	if player != m.Turn {
		return errors.New("it is not your turn")
	}
	if count < 1 || count > min(3, m.Sticks) {
		return errors.New("take one to three sticks")
	}
	m.Sticks -= count
	if m.Sticks == 0 {
		m.win(t, player)
	} else {
		m.beginTurn(t, m.opponent(player))
	}
	return nil
}

func (m *Nim) timeUp(t *structs.Tick, e TimeUp) { m.win(t, m.opponent(e.Player)) }

func NimGame() game.Def {
	return structs.Rules[Nim]{
		Def:      game.Def{Name: "nim", Version: 1, Exact: true, Hz: 10, Seats: 2, SeatHold: 14 * secondsPerDay},
		Result:   NimResult{},
		Start:    (*Nim).start,
		Join:     (*Nim).join,
		Leave:    (*Nim).leave,
		Commands: []structs.Handler[Nim]{structs.Command("take", (*Nim).take)},
		Handlers: []structs.Handler[Nim]{structs.Timer((*Nim).timeUp)},
	}.Game()
}

func (m *Nim) start(game.Setup) error {
	m.Sticks = 21
	return nil
}

func (m *Nim) join(t *structs.Tick, p game.Player) {
	m.Players = append(m.Players, p.Number)
	if len(m.Players) == 2 {
		m.beginTurn(t, p.Number)
	}
}

func (m *Nim) leave(t *structs.Tick, player uint32) {
	if m.Turn != 0 {
		m.win(t, m.opponent(player))
	}
	m.Players = slices.DeleteFunc(m.Players, func(p uint32) bool { return p == player })
}

func (m *Nim) opponent(player uint32) uint32 {
	return m.Players[slices.IndexFunc(m.Players, func(p uint32) bool { return p != player })]
}

func (m *Nim) win(t *structs.Tick, winner uint32) {
	m.Turn = 0
	t.Finish(NimResult{Winner: winner})
}

// A turn-based match sleeps between moves, and wakes when a player has run out of time.
func Example_turnBased() {
	sim, err := gametest.New(NimGame(), game.Setup{})
	if err != nil {
		log.Fatal(err)
	}
	_, canSleep := game.AsSleeper(sim.Match)
	fmt.Println("it can sleep:", canSleep)

	sim.Join(game.Player{Name: "Ada"})
	bob := sim.Join(game.Player{Name: "Bob"})
	sim.Step()
	sim.Sleep(2 * game.Day)
	sim.Command(bob, []byte("take 3"))
	sim.Step()
	sim.Sleep(2 * game.Day)
	fmt.Println("ended after four days:", sim.Ended)
	sim.Sleep(2 * game.Day)
	fmt.Println("ended after six days:", sim.Ended, string(sim.Result))
	// Output:
	// it can sleep: true
	// ended after four days: false
	// ended after six days: true {"winner":2}
}
