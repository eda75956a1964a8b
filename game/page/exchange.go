package page

import (
	"errors"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
)

// The first word of a request.
const (
	opSetup = 1 + iota
	opRows
	opState
	opSamples
	opFrame
	opMessage
	opFigures
	opInspect
	opAdopt
	opSent
)

// module answers the requests of one client.
type module struct {
	screen *predict.Screen // nil before a setup, and after an error
	kinds  []game.Kind     // the server's
	change predict.Change
	staged []int32 // the request that the rows of change point into; empty unless a state is due
	out    answer
}

// exchange returns the answer to a request. It is valid until the next call.
func (m *module) exchange(def *game.Def, request []int32) []int32 {
	m.out = append(m.out[:0], 0)
	if err := m.handle(def, &words{b: request, extraAxes: true}); err != nil {
		*m = module{out: answer{1}}
		m.out.bytes([]byte(err.Error()))
	}
	return m.out
}

func (m *module) handle(def *game.Def, w *words) (err error) {
	defer func() {
		switch v := recover().(type) {
		case nil:
		case malformed:
			err = errors.New("malformed request to the prediction module: " + string(v))
		default:
			panic(v)
		}
	}()
	op := w.next()
	if op != opSetup && m.screen == nil {
		return errors.New("the prediction module is not set up")
	}
	switch op {
	case opSetup:
		return m.setup(def, w)
	case opRows:
		m.rows(w.b[w.at:])
	case opState:
		return m.state(w)
	case opSamples:
		for w.more() {
			m.screen.AddSample(w.sample())
		}
	case opFrame:
		m.update(m.screen.Draw(predict.Frame{
			Time: w.time(), Moment: w.float(), Resting: uint32(w.next()), Off: w.next()&1 != 0, Held: w.input(),
		}))
	case opMessage:
		m.out.put(int(m.screen.Confirm(w.bytes())))
	case opFigures:
		m.figures()
	case opInspect:
		m.inspect()
	case opAdopt:
		m.screen.Adopt(uint32(w.next()), w.bytes())
	case opSent:
		m.out.messages(m.screen.Messages())
	default:
		return errors.New("the prediction module is older than the client: build it again")
	}
	return nil
}

func (m *module) setup(def *game.Def, w *words) error {
	var match predict.Match
	match.Setup.Hz, match.Every, match.Setup.Seats = int(w.next()), int(w.next()), int(w.next())
	match.Player, match.ID, match.Description = uint32(w.next()), string(w.bytes()), string(w.bytes())
	match.Setup.Static, match.Setup.Settings = w.bytes(), w.bytes()
	match.Kinds = make([]game.Kind, w.count(256))
	for i := range match.Kinds {
		k := &match.Kinds[i]
		k.Name = string(w.bytes())
		k.Fields = make([]game.Field, w.count(255))
		for n := range k.Fields {
			f := &k.Fields[n]
			f.Name, f.Bits = string(w.bytes()), uint8(w.next())
			flags := w.next()
			f.Signed, f.Wrap, f.Linear, f.Text = flags&1 != 0, flags&2 != 0, flags&4 != 0, flags&8 != 0
			f.Jump = w.next()
		}
	}
	if m.screen == nil {
		m.screen = &predict.Screen{}
	}
	kept, err := m.screen.Setup(*def, match)
	m.kinds, m.staged = match.Kinds, nil
	m.out.put(bit(kept), m.screen.InputDelay())
	return err
}

func (m *module) rows(request []int32) {
	if len(m.staged) > 0 {
		panic(malformed("the last rows have no state"))
	}
	m.staged = append(m.staged, request...)
	w, c := &words{b: m.staged}, &m.change
	c.Whole, c.Dropped, c.Rows = w.next() != 0, c.Dropped[:0], c.Rows[:0]
	for _, id := range w.take(int(w.next())) {
		c.Dropped = append(c.Dropped, uint32(id))
	}
	for w.more() {
		c.Rows = append(c.Rows, w.row(m.kinds))
	}
	wanted := m.screen.WantedTexts(c)
	m.out.put(len(wanted))
	m.out = append(m.out, wanted...)
}

func (m *module) state(w *words) error {
	if len(m.staged) == 0 {
		panic(malformed("a state has no rows before it"))
	}
	c := &m.change
	c.Time, c.Tick, c.AfterQuiet = w.time(), uint32(w.next()), w.next()&1 != 0
	c.Players, c.Texts = w.players(c.Players[:0]), map[int32]string{}
	w.texts(c.Texts)
	u, err := m.screen.Receive(c)
	if err != nil {
		return err
	}
	m.staged = m.staged[:0]
	m.update(u)
	return nil
}

func (m *module) update(u *predict.Update) {
	values := 0
	for i := range u.Rows {
		values += len(u.Rows[i].Values)
	}
	m.out.put(int(u.Buttons), u.Corrections, values, len(u.Rows), len(u.Events))
	for i := range u.Rows {
		m.out.floats(u.Rows[i].Values...)
	}
	for _, r := range u.Rows {
		m.out.put(int(r.Kind), int(r.ID), int(r.Mode)|bit(r.Behind)<<2)
	}
	for _, e := range u.Events {
		m.out.put(int(e.Type), int(e.Kind)|int(e.Handle), int(e.Provisional), int(e.ID))
		m.out.bytes(e.Data)
	}
}

func (m *module) figures() {
	lists := m.screen.Figures()
	m.out.put(len(lists))
	for _, l := range lists {
		m.out.bytes([]byte(l.List))
		m.out.put(bit(l.Others), l.Count, l.Teleports)
		m.out.floats(l.Total, l.Largest)
	}
}

func (m *module) inspect() {
	kinds, recent := m.screen.Inspect()
	m.out.put(len(kinds))
	for _, axes := range kinds {
		m.out.put(len(axes))
		for _, a := range axes {
			m.out.put(a.Field)
			m.out.floats(a.Scale)
		}
	}
	m.out.put(len(recent))
	for _, c := range recent {
		for _, at := range [...][]float64{c.From, c.To} {
			m.out.put(len(at))
			m.out.floats(at...)
		}
		m.out.floats(c.At)
	}
}
