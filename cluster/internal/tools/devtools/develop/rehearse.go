package develop

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

const (
	keepEvery = 10      // ticks between two states that a match leaves for the next build
	rehearsal = 60      // ticks that the next build plays with each, before it may take the match
	lastID    = 1 << 24 // row ids from here on are free in a rehearsal

	maxRehearsal = 15 * time.Second // overtime dev waits twice as long for a build to start
)

// keeper returns what writes a match's state down from time to time.
func (o *Order) keeper(name string, version uint32, s game.Setup) func(*game.Tick, []byte) {
	file := filepath.Join(o.States, fmt.Sprintf("%s-%d-%x", name, o.Build, s.Seed))
	s.Static, s.Saved, s.Previous = nil, 0, nil
	return func(t *game.Tick, state []byte) {
		if t.N%keepEvery != 0 || t.Intermission { // a rehearsal would play on in a round that is over
			return
		}
		saved := gametest.Saved{Version: version, Setup: s, Tick: t.N, LastID: lastID, Players: slices.Clone(t.Players),
			State: state}
		if t.Clock.Hz != 0 {
			saved.Time = t.Now()
		}
		b, err := json.Marshal(saved)
		if err == nil && os.WriteFile(file+".new", b, 0o600) == nil {
			_ = os.Rename(file+".new", file) // the next build may do without
		}
	}
}

// Rehearse plays on from the states of the running matches, before anybody sees it. A state that does not load is no error: Guard deals with it.
func Rehearse(def game.Def, o Order) error {
	defer o.mute()()
	for _, build := range o.Loads {
		files, _ := filepath.Glob(filepath.Join(o.States, fmt.Sprintf("%s-%d-*", def.Name, build)))
		for _, file := range files {
			var k gametest.Saved
			if b, err := os.ReadFile(file); err != nil || json.Unmarshal(b, &k) != nil {
				continue
			}
			if err := rehearse(def, k); err != nil {
				return err
			}
		}
	}
	return nil
}

// rehearse first plays one tick, to learn how long a state of this size may take on this machine.
func rehearse(def game.Def, k gametest.Saved) error {
	start := time.Now()
	err := sandbox.Run(2*stuck, func() error { return gametest.Rehearse(def, k, 1) })
	if limit := min(2*stuck+rehearsal*time.Since(start), maxRehearsal); err == nil {
		err = sandbox.Run(limit, func() error { return gametest.Rehearse(def, k, rehearsal) })
	}
	if errors.Is(err, gametest.ErrLoad) {
		return nil
	}
	return err
}
