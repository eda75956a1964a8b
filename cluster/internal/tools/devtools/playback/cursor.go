package playback

import (
	"bytes"
	"fmt"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// stuck is how long the rules may take for a tick before it is given up.
const stuck = 2 * time.Second

// cursor is the recorded match at some tick. It is used by one goroutine.
type cursor struct {
	t       *recording
	core    *loop.Core // nil: the rules have failed, and the next one begins from a kept state
	current *current   // of core
	rows    *game.Rows // after the tick
}

// current has the match that a core's rules made last.
type current struct{ match *match }

// match is the match that the rules made, and what they have sent in this tick.
type match struct {
	sandbox.Match
	sent []message
}

type message struct {
	to   game.Channel
	data []byte
}

// Step implements game.Match.
func (m *match) Step(t *game.Tick) {
	m.sent = m.sent[:0]
	to := t.Host
	t.Host = host{loop.HostProxy{To: func() game.Host { return to }}, m}
	m.Match.Step(t)
}

// host keeps what the rules send.
type host struct {
	loop.HostProxy
	match *match
}

func (h host) Send(to game.Channel, data []byte) {
	h.match.sent = append(h.match.sent, message{to, bytes.Clone(data)})
	h.HostProxy.Send(to, data)
}

func newCursor(t *recording) *cursor { return &cursor{t: t, rows: game.NewRows(loop.Kinds(t.def))} }

// make builds the match as it began.
func (r *cursor) make() error {
	def, on, core := r.t.def, &current{}, (*loop.Core)(nil)
	if choose := def.Viewpoint; choose != nil {
		def.Viewpoint = func(m game.Match, p game.Player, granted game.Viewpoint) game.Viewpoint {
			return choose(sandbox.Own(m), p, granted)
		}
	}
	begin := def.New
	def.New = func(s game.Setup) (game.Match, error) {
		m, err := begin(s)
		on.match = &match{Match: sandbox.Match{Match: m}}
		return on.match, err
	}
	err := sandbox.Run(stuck, func() (err error) {
		core, err = loop.NewCore(def, r.t.head)
		return err
	})
	if err == nil {
		r.core, r.current = core, on
	}
	return err
}

// seek goes to a tick, forwards or back. After an error it is at the last one that could be reached, or core is nil.
func (r *cursor) seek(to uint32) error {
	to = min(max(to, r.t.first), r.t.last)
	near := r.t.before(to)
	if r.core == nil || r.core.Tick() > to || near[len(near)-1].tick > r.core.Tick() {
		if err := r.load(near); err != nil {
			return err
		}
	}
	for r.core.Tick() < to {
		if err := r.next(); err != nil {
			return err
		}
	}
	return nil
}

// load takes up the last of some states that the rules load.
func (r *cursor) load(near []state) (first error) {
	for i := len(near) - 1; i >= 0; i-- {
		if r.core == nil {
			if err := r.make(); err != nil {
				return err
			}
		}
		core, rows := r.core, r.rows
		err := sandbox.Run(stuck, func() error {
			if err := core.Load(near[i].saved); err != nil {
				return err
			}
			core.Rows(rows)
			return nil
		})
		if err == nil {
			return nil
		}
		r.drop()
		if first == nil {
			first = fmt.Errorf("cannot show the state at tick %d: %w", near[i].tick, err)
		}
	}
	return first
}

// drop gives up a core that is of no use, or that a goroutine without an end still uses.
func (r *cursor) drop() { r.core, r.current, r.rows = nil, nil, game.NewRows(loop.Kinds(r.t.def)) }

// next plays one tick. If the rules fail in it, the match stays at the tick before, and the error says where they did.
func (r *cursor) next() error {
	tick := r.core.Tick() + 1
	core, rows, rec := r.core, r.rows, &journal.Record{}
	if err := r.t.record(tick, rec); err != nil {
		return err
	}
	err := sandbox.Run(stuck, func() error {
		if err := core.Apply(rec); err != nil {
			return err
		}
		core.Rows(rows)
		return nil
	})
	if err != nil {
		r.drop()
		if back := r.seek(tick - 1); back != nil {
			return back
		}
		return fmt.Errorf("tick %d: %w", tick, err)
	}
	if saved := r.t.recordedState(tick); saved != nil && !bytes.Equal(saved, core.Save()) {
		own := state{tick, bytes.Clone(core.Save()), false}
		return r.load([]state{own, {tick, saved, true}}) // what was recorded, if these rules load it
	}
	return nil
}
