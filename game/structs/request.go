//go:build !wasip1

package structs

import (
	"errors"
	"sync"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/rope"
)

// This file finds out whether the handler of a refused command, method or grant has changed anything. The host then
// runs the tick again without it; see cause.Requests.

// requests is what one Step knows of its refusals.
type requests struct {
	changed   bool       // a handler may have changed the state since the tick began
	base      *rope.Rope // an image of the state before the suspects, or else as it is now; may be nil
	suspected bool       // there are suspects, and they can still be acquitted
	abandoned bool       // the host will run the tick again, so no further handler runs
	witness   witness
}

var images = sync.Pool{New: func() any { return new(rope.Rope) }}

func releaseImage(image *rope.Rope) {
	if image != nil {
		image.DropPieces()
		images.Put(image)
	}
}

func (m *match) takeImage() *rope.Rope {
	image := images.Get().(*rope.Rope)
	image.Bytes = image.Bytes[:0]
	m.recorder().Requests.Image(func() { m.SaveRope(image) })
	return image
}

// request runs a handler that may refuse its event, and returns its error. player has sent a command, or is 0.
func (m *match) request(player uint32, handler func() error) error {
	tracker := m.recorder()
	if tracker == nil {
		return handler()
	}
	number, undone := tracker.Requests.Next()
	if undone != nil {
		return m.repeatRefusal(undone)
	}
	if !tracker.Requests.Undoes() {
		return handler()
	}
	if m.causes == nil { // under overtime dev, the handlers after a doubtful refusal must not run at all
		tracker.Requests.CheckEach()
	}
	m.prepareRequest(&tracker.Requests, number)
	if m.requests.abandoned {
		return nil
	}
	m.requests.witness = witness{newLine: tracker.Requests.NewLine}
	err := m.witnessed(handler)
	switch err.(type) {
	case nil:
		m.doubtRefusals()
		m.noteChange()
	case malformed: // the game's handler has not run
	default:
		m.suspect(cause.RefusedRequest{Number: number, Player: player, Event: m.running, Err: err})
	}
	return err
}

// repeatRefusal takes the place of a handler that is undone.
func (m *match) repeatRefusal(r *cause.RefusedRequest) error {
	for range r.Reseeds {
		m.tick.Host.Reseed()
	}
	*m.tick.Rand = r.Rand
	for _, line := range r.Log {
		m.tick.Log(line.Message, line.Args...)
	}
	if r.Player == 0 && r.Err != nil { // only the reply to a command is state, and so must follow from the record
		return r.Err
	}
	return errors.New(r.Text)
}

// prepareRequest takes the images that are due before a handler.
func (m *match) prepareRequest(q *cause.Requests, number uint32) {
	switch {
	case q.Hopes():
	case !q.Watches(number):
		m.judgeRefusals()
	case m.requests.base == nil:
		restore := m.During(0) // an earlier handler is to blame if the state cannot be copied
		m.requests.base = m.takeImage()
		restore()
	}
}

func (m *match) witnessed(handler func() error) error {
	host := m.tick.Host
	m.requests.witness.Host = host.(hosting.Host) // as is every host that has a tracker
	m.tick.Host = &m.requests.witness
	defer func() { m.tick.Host = host }()
	return handler()
}

// suspect follows a handler that has refused.
func (m *match) suspect(r cause.RefusedRequest) {
	w := &m.requests.witness
	r.Text, r.Rand = game.CutText(r.Err.Error(), maxReason), *m.tick.Rand
	r.Reseeds, r.Log = w.reseeds, w.log
	q := &m.recorder().Requests
	if !q.Suspect(r) || q.Doubted() {
		return
	}
	first := !m.requests.suspected
	m.requests.suspected = true
	switch {
	case w.acted:
		m.doubtRefusals()
		m.requests.abandoned = m.requests.abandoned || first
	case m.requests.base == nil && (m.requests.changed || !q.Hopes()):
		m.doubtRefusals()
	case q.ChecksAtOnce():
		m.judgeRefusals()
	}
}

// doubtRefusals has the tick run again if there are suspects. Only the first run goes on, to find all refusals.
func (m *match) doubtRefusals() {
	if m.requests.suspected {
		q := &m.recorder().Requests
		q.Doubt()
		m.requests.suspected, m.requests.abandoned = false, !q.Hopes()
	}
}

// judgeRefusals acquits the suspects if the state is as it was before them.
func (m *match) judgeRefusals() {
	if !m.requests.suspected {
		return
	}
	if m.isUnchanged() {
		m.recorder().Requests.Acquit()
		m.requests.suspected = false
	}
	m.doubtRefusals()
}

// isUnchanged is false too if a script has left a value that does not fit its type, like a price taken from an empty
// purse.
func (m *match) isUnchanged() bool {
	defer func() {
		p := recover()
		if f, scripted := p.(*dynamic.Failure); p != nil && (!scripted || f.Runaway) {
			panic(p)
		}
	}()
	defer m.During(0)()
	now := m.takeImage()
	defer releaseImage(now)
	if base := m.requests.base; base != nil {
		return base.HasTail(0, now)
	}
	return m.recorder().Requests.IsInitial(now)
}

// noteChange precedes or follows a handler that may change the state.
func (m *match) noteChange() {
	releaseImage(m.requests.base)
	m.requests.base, m.requests.changed = nil, true
}

// endRequests follows the last request of a Step. It reports false if the tick has to run again.
func (m *match) endRequests() bool {
	m.judgeRefusals()
	m.noteChange()
	if tracker := m.recorder(); tracker != nil {
		tracker.Requests.End()
		m.requests.abandoned = m.requests.abandoned || tracker.Requests.Doubted()
	}
	return !m.requests.abandoned
}

// abandoned reports whether the host will run the tick again, and has no use for the rest of this Step.
func (m *match) abandoned() bool { return m.requests.abandoned }

// A witness is the host of a handler that may refuse. It notes what that does outside of the game's state.
type witness struct {
	hosting.Host
	acted   bool
	reseeds uint32
	log     []cause.LogLine
	newLine func(message string, args []any) cause.LogLine
}

func (w *witness) act() hosting.Host {
	w.acted = true
	return w.Host
}

func (w *witness) NewID() uint32                          { return w.act().NewID() }
func (w *witness) Send(to game.Channel, msg []byte)       { w.act().Send(to, msg) }
func (w *witness) SetTeam(player, team uint32)            { w.act().SetTeam(player, team) }
func (w *witness) Kick(player uint32, why string)         { w.act().Kick(player, why) }
func (w *witness) End(result []byte)                      { w.act().End(result) }
func (w *witness) Finish(result []byte)                   { w.act().Finish(result) }
func (w *witness) CallOff(result []byte, match bool)      { w.act().CallOff(result, match) }
func (w *witness) SetAbsent(player uint32, absent bool)   { w.act().SetAbsent(player, absent) }
func (w *witness) FinalScore(player uint32, points int32) { w.act().FinalScore(player, points) }
func (w *witness) Lock(on bool)                           { w.act().Lock(on) }
func (w *witness) Save(player uint32, data []byte)        { w.act().Save(player, data) }
func (w *witness) Call(c game.Call) error                 { return w.act().Call(c) }
func (w *witness) Transfer(x game.Transfer) error         { return w.act().Transfer(x) }
func (w *witness) Emit(name string, data []byte)          { w.act().Emit(name, data) }

func (w *witness) Reseed() {
	w.reseeds++
	w.Host.Reseed()
}

func (w *witness) Log(message string, args ...any) {
	if len(w.log) <= cause.MaxLogRate {
		w.log = append(w.log, w.newLine(message, args))
	}
	w.Host.Log(message, args...)
}
