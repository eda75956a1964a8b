package main

import (
	"context"
	"errors"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type state struct {
	Echoes uint32    `show:"all"`
	Echoed game.Time `show:"all"`
}

// Node and its field have names that Godot and both languages reserve.
type Node struct{ Class string }

type everything struct {
	Text   string
	On     bool
	Small  uint8
	Big    int64
	Serial []uint64
	Ratio  float64
	When   game.Time
	Node   Node
	Next   *Node
	Maybe  *int32
	Names  []*string
	Grid   [][2]int16
	ByName map[string]Node
	Free   any
	Inline struct{ X float32 } `json:"in-line"`
}

type result struct{ Winner uint32 }

var slow = structs.Service[int32, int32]{Name: "slow"}

// doubleSlowly answers later than the clients wait for an ordinary reply.
func doubleSlowly(_ context.Context, _ cluster.Call, n int32) (int32, error) {
	time.Sleep(6 * time.Second)
	return 2 * n, nil
}

// echo is a game with every type of command, reply and message, for testing the generated calls.
func echo() game.Def {
	return structs.Rules[state]{
		Def:  game.Def{Name: "echo", Version: 1, Clock: true, Replays: true},
		Step: func(*state, *structs.Tick) {},
		Commands: []structs.Handler[state]{
			structs.Request("echo", func(s *state, t *structs.Tick, _ uint32, e everything) (everything, error) {
				s.Echoes++
				s.Echoed = t.Now()
				t.Send(game.All, e.Node)
				return e, nil
			}),
			structs.Request("sum", func(_ *state, _ *structs.Tick, _ uint32, terms []int) (sum int, _ error) {
				for _, n := range terms {
					sum += n
				}
				return sum, nil
			}),
			structs.Command("refuse", func(*state, *structs.Tick, uint32, struct{}) error {
				return errors.New("not now")
			}),
			structs.Command("panic", func(*state, *structs.Tick, uint32, struct{}) error { panic("a bug") }),
			structs.Command("win", func(_ *state, t *structs.Tick, player uint32, _ struct{}) error {
				t.End(result{player})
				return nil
			}),
			structs.Await("twice", slow, func(_ *state, _ *structs.Tick, _ uint32, n int32) (int32, error) {
				return n, nil
			}),
		},
		Handlers: []structs.Handler[state]{
			structs.Answer(slow, func(_ *state, _ *structs.Tick, _, _ int32, err error) error { return err }),
		},
		Messages: []any{Node{}},
		Result:   result{},
	}.Game()
}
