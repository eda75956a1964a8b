package cluster

import (
	"context"
	"io"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/tools/devtools/playback"
	"github.com/overtime-server/overtime/cluster/internal/tools/devtools/replay"
	"github.com/overtime-server/overtime/game"
)

// A ReplayReport is the result of [Replay].
type ReplayReport struct {
	Match   string    `json:"match"`
	Epoch   uint32    `json:"epoch"`
	Game    string    `json:"game"`
	Version uint32    `json:"version"`          // the game's Def.Version
	Started time.Time `json:"started,omitzero"` // by the recording node's clock
	Players int       `json:"players"`          // including bots
	TickHz  int       `json:"tick_hz"`

	// Ticks is the number of ticks replayed, or the number recorded if the match could not be replayed.
	Ticks int `json:"ticks"`

	// LastTick is the last tick that could be read from the recording.
	LastTick uint32 `json:"last_tick"`

	// Seconds is how long the ticks took when they were played.
	Seconds float64 `json:"seconds"`

	// ReplaySeconds is how long the replay took.
	ReplaySeconds float64 `json:"replay_seconds"`

	// Speed is Seconds divided by ReplaySeconds.
	Speed float64 `json:"speed"`

	// VoidTicks counts the ticks that ran without some of their events or input, because the game had panicked.
	VoidTicks int `json:"void_ticks"`

	// Checkpoints counts the recorded states that were compared with the replayed state.
	Checkpoints int `json:"checkpoints"`

	// Differences counts the ticks and checkpoints at which the state differed from the recording.
	Differences int `json:"differences"`

	// First is the tick of the first difference.
	First uint32 `json:"first_difference,omitempty"`

	// What describes the first difference.
	What string `json:"difference,omitempty"`

	// Fields names the values that differ at the next checkpoint after First, or is "" if there is no such checkpoint.
	Fields string `json:"fields,omitempty"`

	// End is why the match ended, according to the recording.
	End string `json:"end,omitempty"`

	// Torn says where an incomplete recording stops. Its process was killed, or is still writing it.
	Torn string `json:"torn,omitempty"`

	// Corrupt describes damage to the recording, and its position.
	Corrupt string `json:"corrupt,omitempty"`

	// OK is true if there is no difference and no damage.
	OK bool `json:"ok"`
}

// Replay runs a recorded match at full speed, and compares the state with the recording after every tick and at every
// checkpoint. After a difference, it continues from the next checkpoint.
//
// Replay returns an error if r is not a recording, if games lacks the recorded game and version, or if ctx is done. If
// only the game is missing, it also returns a report that describes the recording and is not OK.
func Replay(ctx context.Context, r io.Reader, games []game.Def) (*ReplayReport, error) {
	report, err := replay.Run(ctx, r, games)
	return (*ReplayReport)(report), err
}

// ServeReplay shows a recorded match in the game's web client, with a bar for seeking to any tick, until ctx is done.
// It uses only the fields Games, Page and Listen of cfg, and ignores the game's version. It calls ready once, with the
// URL of the page.
//
// It returns an error if the file is not a recording, the game is not in cfg.Games, or the address is in use.
func ServeReplay(ctx context.Context, file string, cfg Config, ready func(url string)) error {
	return playback.Run(ctx, playback.Config{File: file, Games: cfg.Games, Page: cfg.Page, Listen: cfg.Listen, Ready: ready})
}
