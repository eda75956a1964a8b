package cluster

import (
	"context"
	"io"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/devtools/playback"
	"github.com/overtime-server/overtime/cluster/internal/devtools/replay"
	"github.com/overtime-server/overtime/game"
)

// ReplayReport says what came of a replay.
type ReplayReport struct {
	Match         string    `json:"match"`
	Epoch         uint32    `json:"epoch"`
	Game          string    `json:"game"`
	Version       uint32    `json:"version"`          // of the game's rules
	Started       time.Time `json:"started,omitzero"` // when the journal began, by the clock of its node
	Players       int       `json:"players"`          // how many played in it, bots too
	TickHz        int       `json:"tick_hz"`
	Ticks         int       `json:"ticks"`                      // replayed; those of the journal if none can be
	LastTick      uint32    `json:"last_tick"`                  // of the journal, as far as it could be read
	Seconds       float64   `json:"seconds"`                    // that the ticks took when they were played
	ReplaySeconds float64   `json:"replay_seconds"`             // that they took now
	Speed         float64   `json:"speed"`                      // the one divided by the other: times real time
	VoidTicks     int       `json:"void_ticks"`                 // run without inputs because the rules panicked
	Checkpoints   int       `json:"checkpoints"`                // compared with the state at their tick
	Differences   int       `json:"differences"`                // ticks and checkpoints that led to another state than the recorded one
	First         uint32    `json:"first_difference,omitempty"` // tick of the first of them
	What          string    `json:"difference,omitempty"`       // what differs there
	Fields        string    `json:"fields,omitempty"`           // which values differ, as of the first checkpoint after that; "" if there is none
	End           string    `json:"end,omitempty"`              // why the match ended, from the journal's last block
	Torn          string    `json:"torn,omitempty"`             // where the journal stops, if it has no last block: its process was killed or still writes
	Corrupt       string    `json:"corrupt,omitempty"`          // what is damaged, and where
	OK            bool      `json:"ok"`                         // no difference, nothing damaged
}

// Replay plays a recorded match again at full speed and compares the state after every tick, and every checkpoint, with what was
// recorded. After a difference it goes on from the next checkpoint. An error means that nothing could be replayed: no
// journal, no rules of its game and version among games, or ctx is over. Where only the rules are at fault, there is a report besides: it says
// what the journal holds, and is not OK.
func Replay(ctx context.Context, r io.Reader, games []game.Def) (*ReplayReport, error) {
	report, err := replay.Run(ctx, r, games)
	return (*ReplayReport)(report), err
}

// ServeReplay plays a recorded match in the page of its game, with a bar over it that goes to any tick, until ctx is done. It uses three fields of cfg: the rules of
// Games, whose version does not count, Page and Listen, where port 0 takes a free one. It calls ready once, with the address of the page. Errors: a file that is no recording, a
// game that is not in Games, an address in use.
func ServeReplay(ctx context.Context, file string, cfg Config, ready func(url string)) error {
	return playback.Run(ctx, playback.Config{File: file, Games: cfg.Games, Page: cfg.Page, Listen: cfg.Listen, Ready: ready})
}
