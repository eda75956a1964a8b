package predict

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
)

// The kinds of the toy game, and the server's.
const (
	body = iota
	shell
	matchRow
	ackRow
)

// The fields of bodies and shells.
const (
	fieldX = iota
	fieldAngle
	fieldSpeed
	fieldSpin
	fieldOwner
	fieldLag // in percent
	fieldName
	toyFields
)

// The values of fieldOwner.
const (
	mine = iota
	theirs
	unpredicted
)

// The buttons.
const (
	fire  = 1 << iota
	sweep // removes all shells
	crash
)

func toyKinds() []game.Kind {
	fields := []game.Field{{Name: "x", Bits: 32, Signed: true, Linear: true, Jump: 500},
		{Name: "angle", Bits: 12, Linear: true, Wrap: true}, {Name: "speed", Bits: 16}, {Name: "spin", Bits: 16},
		{Name: "owner", Bits: 2}, {Name: "lag", Bits: 8}, {Name: "name", Bits: 32, Text: true}}
	return []game.Kind{{Name: "body", Fields: fields}, {Name: "shell", Fields: fields},
		{Name: "overtime.match", Fields: []game.Field{{Name: "state", Bits: 32}, {Name: "clockTick", Bits: 32},
			{Name: "clockHigh", Bits: 32}, {Name: "clockLow", Bits: 32}}},
		{Name: "overtime.ack", Fields: []game.Field{{Name: "sample", Bits: 32}}}}
}

type fields = [toyFields]int32

func row(kind uint8, id uint32, values fields) game.SightRow {
	return game.SightRow{ID: id, Kind: kind, Values: values[:], Moved: make([]int32, 2)}
}

func bodyAt(x int32) game.SightRow             { return row(body, 1, fields{x}) }
func shellAt(id uint32, x int32) game.SightRow { return row(shell, id, fields{x, fieldSpeed: 10}) }

// toy is a game in which rows move by their speed, and row 1 also by the first axis.
type toy struct {
	game.Match
	rows   []game.SightRow
	lags   map[uint32]float32
	locked bool // as a physics engine is during a step
	steps  *int
}

func (m *toy) See(s *game.Sight) {
	m.rows = nil
	for _, r := range s.Rows {
		m.rows = append(m.rows, row(r.Kind, r.ID, fields(r.Values)))
		switch r.Values[fieldOwner] {
		case mine:
			s.Mine(r.ID)
		case theirs:
			s.Predict(r.ID)
		}
	}
}

func (m *toy) Step(t *game.Tick) {
	in, _ := t.Input(7)
	if m.locked || in.Buttons&crash != 0 {
		m.locked = true
		panic("crashed")
	}
	*m.steps++
	for _, r := range m.rows {
		v := r.Values
		v[fieldX], v[fieldAngle] = v[fieldX]+v[fieldSpeed], (v[fieldAngle]+v[fieldSpin])&4095
		if r.ID == 1 {
			v[fieldX] += int32(in.Axes[0])
		}
		if r.ID == 1 && in.Buttons&fire != 0 && !in.Repeated {
			m.rows = append(m.rows, row(shell, t.NewID(), fields{v[fieldX], fieldSpeed: 10, fieldLag: v[fieldLag]}))
		}
	}
	m.rows = slices.DeleteFunc(m.rows, func(r game.SightRow) bool { return r.Kind == shell && in.Buttons&sweep != 0 })
}

func (m *toy) Rows(rows *game.Rows) {
	for _, r := range m.rows {
		rows.Add(game.All, r.ID, r.Kind, r.Values...)
		m.lags[r.ID] = float32(r.Values[fieldLag]) / 100
	}
}

// The toy has lags, which only a binding.Predictor is asked for.
func (m *toy) Lags() map[uint32]float32       { return m.lags }
func (m *toy) PredictedRows(rows *game.Rows)  { m.Rows(rows) }
func (*toy) MadeOwners() map[uint32]uint32    { return nil }
func (*toy) UseExtendedKeys()                 {}
func (*toy) PredictedKeys() map[string]string { return nil }
func (*toy) PredictsOthers() bool             { return true }
func (*toy) CanKeep() bool                    { return false }
func (*toy) Keep()                            {}
func (*toy) Resume()                          {}

// rig is a client of the toy game at 10 Hz. Its clock is that of Frame.Input, unless a test skews it.
type rig struct {
	*testing.T
	Screen
	def      game.Def
	frame    Frame
	skew     float64 // ms
	phase    int32
	sent     []Sample
	steps    int
	overrode map[uint32]Override
	heard    []Event
}

func newRig(t *testing.T, description string) *rig {
	r := &rig{T: t, phase: running, overrode: map[uint32]Override{}}
	r.def = game.Def{Kinds: toyKinds()[:matchRow], New: func(game.Setup) (game.Match, error) {
		return &toy{lags: map[uint32]float32{}, steps: &r.steps}, nil
	}}
	r.connect(Match{Setup: game.Setup{Hz: 10}, Player: 7, Every: 1, Kinds: toyKinds(), Description: description})
	return r
}

func (r *rig) connect(m Match) (kept bool) {
	kept, err := r.Setup(r.def, m)
	if err != nil {
		r.Fatal(err)
	}
	return kept
}

// at sets the clock. Interpolation is six ticks behind.
func (r *rig) at(tick float64) *rig {
	r.frame.Now, r.frame.Input, r.frame.Moment = 100*tick+r.skew, tick, tick-6
	return r
}

func (r *rig) send(tick uint32, axis int16, buttons uint16) {
	s := Sample{game.Input{Seq: uint32(len(r.sent) + 1), Buttons: buttons, Axes: [game.NumAxes]int16{axis}}, tick}
	r.sent = append(r.sent, s)
	r.AddSample(s)
}

// state receives a whole state, which answers the samples up to its tick.
func (r *rig) state(tick uint32, rows ...game.SightRow) *Update {
	answered := firstIndex(len(r.sent), func(i int) bool { return r.sent[i].Tick > tick })
	return r.receive(&Change{Tick: tick, Whole: true, Rows: slices.Concat(rows, []game.SightRow{
		{Kind: matchRow, Values: []int32{r.phase, 7, 448, -1}},
		{Kind: ackRow, Channel: game.Own(7), Values: []int32{int32(answered)}},
	})})
}

func (r *rig) receive(c *Change) *Update {
	c.Time = r.frame.Time
	u, err := r.Receive(c)
	if err != nil {
		r.Fatal(err)
	}
	r.heard = append(r.heard, u.Events...)
	return u
}

func (r *rig) draw() *Update {
	u := r.Draw(r.frame)
	for _, o := range u.Rows {
		o.Values, o.Mode = slices.Clone(o.Values), min(o.Mode, Show)
		r.overrode[o.ID] = o
		if o.Mode == Release {
			delete(r.overrode, o.ID)
		}
	}
	r.heard = append(r.heard, u.Events...)
	return u
}

// hidden stands for the position of a hidden row.
const hidden = -1

type places map[uint32]float64

// expect draws a frame, and compares the positions of all overrides, to a tenth.
func (r *rig) expect(want places) {
	r.Helper()
	r.draw()
	got := places{}
	for id, o := range r.overrode {
		got[id] = hidden
		if o.Mode == Show {
			got[id] = math.Round(10*o.Values[fieldX]) / 10
		}
	}
	r.equal(got, want)
}

func (r *rig) equal(got, want any) {
	r.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		r.Fatalf("at tick %v: got %v, want %v", r.frame.Input, got, want)
	}
}
