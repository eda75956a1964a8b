package netcode

import (
	"context"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
)

type signpost struct {
	ID    uint32 `show:"id"`
	Owner uint32 `show:"owner"`
	X, Y  int32  `show:"linear"`
	Label string `show:"all"`
	Note  string `show:"own"`
}

type signposts struct {
	Far  structs.Collection[uint32, signpost] `show:"all"`
	Near structs.Collection[uint32, signpost] `show:"near"`
}

// write changes both collections alike, by the tick alone. Half of the signposts are out of sight.
func (s *signposts) write(tick uint32) {
	r := game.NewRand(uint64(tick))
	writes := r.IntN(2) * r.IntN(4)
	if s.Far.Len() == 0 {
		writes = 4000
	}
	for range writes {
		id := uint32(1 + r.IntN(3000))
		s.Far.Delete(uint32(r.IntN(9000)))
		s.Far.Set(id, signpost{id, uint32(r.IntN(4)), int32(r.IntN(2) * 5000), int32(r.IntN(50)),
			fmt.Sprint("label ", r.IntN(9000)), fmt.Sprint("note ", r.IntN(9000))})
	}
	s.Near = s.Far
}

// In every frame, a client has the elements and texts of its tick, whenever it has joined.
func TestCollectionsReachClients(t *testing.T) {
	type present struct {
		signposts
		Ticks uint32 `show:"all"`
	}
	history := make([]signposts, 200)
	for i := 1; i < len(history); i++ {
		history[i] = history[i-1]
		history[i].write(uint32(i))
	}
	frames := make([]int, 3)
	def := structs.Rules[present]{
		Def:  game.Def{Name: "signs", Version: 1, Near: game.Interest{Cell: 100, Reach: 100}},
		Step: func(p *present, _ *structs.Tick) { p.Ticks++; p.signposts = history[min(p.Ticks, 199)] },
		Look: func(_ *present, from func(uint32, float64, float64)) { from(0, 0, 0) },
		Bot: func(p *present, b *structs.Bot) {
			want := maps.Collect(history[min(p.Ticks, 199)].Far.All())
			for id, s := range want {
				if s.Owner != b.Player {
					s.Note = ""
					want[id] = s
				}
			}
			far := maps.Equal(maps.Collect(p.Far.All()), want)
			maps.DeleteFunc(want, func(_ uint32, s signpost) bool { return s.X > 0 })
			if frames[b.Player]++; !far || !maps.Equal(maps.Collect(p.Near.All()), want) {
				t.Errorf("player %d, tick %d: other signposts (the far ones are right: %t)", b.Player, p.Ticks, far)
			}
		},
	}.Game()
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", func(c *loop.Config) { c.Game = def })
		for i, id := range []string{"a", "b"} {
			brain := def.Brain(game.BrainSetup{Hz: 30})
			w := &walker{onFrame: func(c *client.Client, _ uint32) { brain.Think(c.View(), uint32(i+1)) }}
			e.playAs(ctx, e.sign(token.Player{Match: "m", ID: id}), w, nil)
			after(2 * time.Second)
		}
	})
	if frames[1] < 100 || frames[2] < 50 {
		t.Errorf("frames: %v", frames)
	}
}
