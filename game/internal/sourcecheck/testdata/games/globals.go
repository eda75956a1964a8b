package main

import (
	"context"
	"math/rand"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type Globals struct {
	Deck, Walls, Cloned []int
	Kits                []Kit
	N                   int
}

type Kit struct {
	Gold         int
	Items, Tools map[string]int
}

func (k *Kit) earn() { k.Gold++ }

func (k *Kit) rich() bool { return k.Gold > 9 }

var (
	deck           = []int{1, 2, 3}
	starter        = Kit{Items: map[string]int{"axe": 1}}
	kits           = map[string]*Kit{}
	generator      = rand.New(rand.NewSource(1))
	metric, serial atomic.Int64
	squares        sync.Map
	pool           sync.Pool
)

func square(n int) any {
	v, _ := squares.LoadOrStore(n, n*n)
	return v
}

var config struct{ Bonus, Stock, Price, Seats, Requests int }

func restock(_ context.Context, _ cluster.Call, n int) (int, error) {
	config.Stock = n
	return n, nil
}

func serve() {
	config.Seats = 4
	http.HandleFunc("/bonus", func(http.ResponseWriter, *http.Request) {
		config.Bonus++
		config.Requests++
		metric.Store(0)
		square(2)
	})
	for range time.Tick(time.Hour) {
		config.Price++
	}
}

func globals() game.Def {
	ticks := 0
	return structs.Rules[Globals]{
		Start: func(m *Globals, _ game.Setup) error {
			m.Deck = deck                    // want global
			m.Kits = append(m.Kits, starter) // want global
			m.Walls = deck
			m.Cloned = slices.Clone(deck)
			return nil
		},
		Step: func(m *Globals, t *structs.Tick) {
			ticks++                  // want global
			kits["new"] = nil        // want global
			delete(kits, "old")      // want global
			starter.earn()           // want global
			slices.Sort(deck)        // want global
			m.N = generator.Intn(6)  // want random
			m.N = int(serial.Add(1)) // want global
			for _, k := range kits {
				k.Gold++ // want global
			}

			m.Deck[0], m.Cloned[0] = m.Walls[0], deck[0]
			first := &m.Kits[0]
			first.Items["axe"]++
			m.N += config.Bonus // want global
			m.N += config.Price // want global
			m.N += config.Stock // want global
			m.N += config.Seats
			t.Log("step", "requests", config.Requests)
			metric.Add(1)
			pool.Put(square(m.N))
			if k := starter; starter.rich() {
				k.earn()
				k.Tools = map[string]int{}
				k.Tools["axe"] = k.Gold
			}
		},
	}.Game()
}
