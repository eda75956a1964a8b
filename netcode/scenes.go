package netcode

import (
	"sync/atomic"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/netcode/internal/cohort"
	"github.com/overtime-server/overtime/netcode/internal/fanout"
	"github.com/overtime-server/overtime/schema"
)

// A SceneEncoder makes the texts and state frames that a client at each viewpoint of a match would be sent, on a link
// without limits. One goroutine may use it at a time.
type SceneEncoder struct {
	welcome schema.Welcome
	fan     *fanout.Fanout
	texts   texts
	viewers map[game.Viewpoint]*sceneViewer
	rows    *game.Rows
	writer  schema.ServerWriter
	batch   frames
}

type sceneViewer struct {
	member fanout.Member
	texts  textsSent
	shown  game.Viewpoint // as a client knows it
	tick   uint32         // of the last scene that had it
}

// NewSceneEncoder returns an encoder for the scenes of a match. The error is that of invalid kinds.
func NewSceneEncoder(m *loop.Match) (*SceneEncoder, error) {
	cfg := m.Config()
	kinds := loop.Kinds(cfg.Game)
	tables, err := delta.NewTables(kinds)
	if err != nil {
		return nil, err
	}
	e := &SceneEncoder{texts: newTexts(kinds), viewers: map[game.Viewpoint]*sceneViewer{}}
	e.welcome = matchWelcome(&cfg, delta.KindsToWire(kinds))
	e.welcome.MapHash, e.welcome.PayloadLimit = hashMap(m.Static()), payloadLimit(m)
	e.fan = fanout.New(fanout.Config{
		Tables: tables, Compressor: cohort.NewCompressor(), Epoch: cfg.Epoch, Near: cfg.Game.Near,
		Hz: uint32(cfg.Hz), Every: uint32(cfg.Every), Seats: cfg.Seats, Lockstep: true,
		Stats: fanout.Stats{RowsDropped: new(atomic.Uint64)}, // the match counts them
	})
	return e, nil
}

// Welcome returns the fields of a welcome that all viewpoints share.
func (e *SceneEncoder) Welcome() schema.Welcome { return e.welcome }

// Next takes each scene that has rows. With restart, all viewpoints get keyframes and their texts again.
func (e *SceneEncoder) Next(s *loop.Scene, restart bool) {
	for i := range s.Views {
		view := &s.Views[i]
		v, who := e.viewers[view.Viewpoint], &view.Viewer
		switch {
		case v == nil:
			v = &sceneViewer{shown: view.Viewpoint}
			e.viewers[view.Viewpoint] = v
			e.fan.Join(&v.member, who.Number, who.Team, true, cohort.Plain)
		case restart:
			e.fan.Move(&v.member, who.Team)
			e.fan.Blind(&v.member)
			v.texts, v.shown = textsSent{}, view.Viewpoint
		}
		e.fan.Aim(&v.member, view.Lens)
		v.tick = s.Tick
	}
	if len(e.viewers) > len(s.Views) {
		for at, v := range e.viewers {
			if v.tick != s.Tick {
				e.fan.Leave(&v.member)
				delete(e.viewers, at)
			}
		}
	}
	e.rows = s.Rows
	e.fan.Next(s.Tick, s.Rows)
	e.texts.next(s.Rows)
}

// Encode passes the server messages of one view to emit. Call it once for each view after Next. A shared message stays
// valid until the next scene, and other views may get the same memory. Any other is valid during the call.
//
// The caller announces the view's viewpoint at its start and at each restart. Encode announces when it shows another.
func (e *SceneEncoder) Encode(view *loop.View, emit func(message []byte, shared bool)) {
	v := e.viewers[view.Viewpoint]
	if shows := v.member.Shows(); shows != v.shown {
		v.shown = shows
		emit(e.writer.Viewpoint(schema.Viewpoint(shows)), false)
	}
	e.batch = e.batch.reuse().addTexts(&e.writer, e.texts.missing(&v.texts, e.fan, &v.member, e.rows))
	w := e.fan.State(&v.member, e.batch.bytes, nil)
	for i, frame := range [...]*fanout.Frame{&w.Texts, &w.Own, &w.Shared[0], &w.Shared[1], &w.Shared[2]} {
		for rest := frame.Plain; len(rest) > 0; {
			var message []byte
			message, rest = fanout.CutFrame(rest)
			emit(message, i >= 2)
		}
	}
	e.fan.Sent(&v.member, w.Key)
}
