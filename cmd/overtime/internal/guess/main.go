// Guess is the README's whole game: the players close in on a secret number.
package main

import (
	"errors"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type Match struct {
	Low, High int32 `show:"all"` // every player receives these when they change
	Secret    int32 // no tag: it survives a failover, and no player is sent it
}

type Result struct{ Winner uint32 }

func (m *Match) step(t *structs.Tick) { // runs 30 times a second
	if m.Secret == 0 {
		var numbers [100]int32 // 1 to 100, shuffled; players could predict t.Rand
		t.Shuffle(100, func(i, j int) { numbers[i], numbers[j] = numbers[j], int32(i+1) })
		*m = Match{Low: 1, High: 100, Secret: numbers[0]}
	}
}

func (m *Match) guess(t *structs.Tick, player uint32, n int32) error { // a player's command
	switch {
	case n < max(m.Low, 1) || n > m.High:
		return errors.New("that number is ruled out")
	case n < m.Secret:
		m.Low = n + 1
	case n > m.Secret:
		m.High = n - 1
	default:
		t.Finish(Result{Winner: player})
	}
	return nil
}

func main() {
	rules := structs.Rules[Match]{Def: game.Def{Name: "guess", Version: 1}, Step: (*Match).step, Result: Result{}}
	rules.Commands = append(rules.Commands, structs.Command("guess", (*Match).guess))
	server.Main(cluster.Config{Games: []game.Def{rules.Game()}})
}
