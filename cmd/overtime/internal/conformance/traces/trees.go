package main

import (
	"github.com/overtime-server/overtime/cmd/overtime/internal/conformance/tavern"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/loop"
)

func treeTraces() map[string][]step {
	return map[string][]step{
		"1-tree-100-moving-2000-resting":  treeTrace(tavern.Crowd(player, 100, 2000)),
		"2-tree-100-moving-20000-resting": treeTrace(tavern.Crowd(player, 100, 20000)),
	}
}

// treeTrace plays a game of package structs that has no texts.
func treeTrace(def game.Def) []step {
	sim, err := gametest.New(def, game.Setup{Seed: 1})
	if err != nil {
		panic(err)
	}
	s := newServer(def.Kinds, 1)
	for frame := range int32(benchFrames) {
		s.begin()
		if frame == 0 {
			s.welcome()
		}
		sim.Step()
		sim.Match.Rows(s.rows)
		s.rows.Add(game.Own(player), loop.AckID, uint8(len(s.kinds)-1), frame, frame, 0, 0, 0, 0)
		s.build()
		for _, c := range channels {
			s.sendFrame(c)
		}
	}
	return s.steps
}
