package gametest

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/predict"
)

// CorrectionSizes describes the corrections that one player sees. A correction is the distance, in the game's units, by
// which a state frame moves a predicted element.
type CorrectionSizes struct {
	Count     int     // in all the time that was played
	PerMinute float64 // their sum
	P90       float64 // nine of ten are at most this large
	Largest   float64
	Teleports int // corrections beyond a field's jump, which the other figures leave out
}

// ListCorrections has the corrections of one list or struct.
type ListCorrections struct {
	Own    CorrectionSizes // of the player's elements, and of those without an owner
	Others CorrectionSizes // of other players' elements
}

// A CorrectionReport is the result of [Corrections].
type CorrectionReport struct {
	lists map[string]ListCorrections
}

// List returns the corrections of a list or struct by its path in clients, such as "players" or "level.crates". For a
// game on rows, that is the name of a kind. It panics if nothing of that name is predicted and has linear fields.
func (r CorrectionReport) List(name string) ListCorrections {
	l, ok := r.lists[name]
	if !ok {
		panic(fmt.Sprintf("gametest: %q is not among the predicted lists %q", name, slices.Sorted(maps.Keys(r.lists))))
	}
	return l
}

// String returns the report as a table.
func (r CorrectionReport) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n%-24s %8s %11s %9s %9s %9s", "corrections", "count", "per minute", "p90", "largest", "teleports")
	row := func(name string, s CorrectionSizes) {
		fmt.Fprintf(&b, "\n%-24s %8d %11.2f %9.2f %9.2f %9d", name, s.Count, s.PerMinute, s.P90, s.Largest, s.Teleports)
	}
	for _, name := range slices.Sorted(maps.Keys(r.lists)) {
		if row(name, r.lists[name].Own); r.lists[name].Others != (CorrectionSizes{}) {
			row(name+" of others", r.lists[name].Others)
		}
	}
	return b.String()
}

// Corrections lets the game's bots play, and reports the corrections that a browser would show one of them at a
// round-trip time, on a network without jitter or loss. The figures are only as true as the bots are like people. A
// game without bots gets random input.
//
// It plays o.Runs matches of o.Ticks ticks with o.Players, and also uses the options Seed, Hz, Seats, Settings, Name
// and Services. It returns an error if the game is invalid or predicts nothing that moves.
func Corrections(def game.Def, roundTrip time.Duration, o Options) (CorrectionReport, error) {
	def = def.WithDefaults()
	o, err := o.forGame(def)
	if err != nil {
		return CorrectionReport{}, err
	}
	if roundTrip < 0 || roundTrip > 0 && roundTrip < time.Millisecond || roundTrip > 2*time.Second {
		return CorrectionReport{}, fmt.Errorf("the round trip is %v, must be 0 or 1ms to 2s", roundTrip)
	}
	m := newMeter(def, roundTrip, o.Hz)
	for i := range o.Runs {
		setup := game.Setup{Seed: o.Seed + uint64(i), Hz: o.Hz, Seats: o.Seats, Settings: o.Settings, Name: o.Name}
		if err := m.play(setup, o); err != nil {
			return CorrectionReport{}, fmt.Errorf("game %s: %w", def.Name, err)
		}
	}
	if len(m.sizes) == 0 {
		return CorrectionReport{}, errors.New("game " + def.Name + ": no predicted element has linear fields")
	}
	return m.report(o.Hz), nil
}

// meter measures corrections. In each state frame it does so for the next player, so its cost is that of one client.
type meter struct {
	def    game.Def
	kinds  []measuredKind // by number
	ahead  float64        // ticks from a state that has just arrived to the screen
	frames int            // that were measured
	sizes  map[string]*[2]sample
}

// measuredKind is a kind as the type information of package structs describes it.
type measuredKind struct {
	List string
	Axes []measuredAxis
}

type measuredAxis struct {
	Field int
	Scale float64
}

// sample collects the corrections of own or of other elements.
type sample struct {
	distances []float64
	teleports int
}

func newMeter(def game.Def, roundTrip time.Duration, hz int) *meter {
	var info struct {
		Prediction struct {
			Kinds      map[string]measuredKind
			InputDelay int
		}
	}
	_ = json.Unmarshal([]byte(def.TypeInfo), &info) // a game on rows has none
	m := &meter{def: def, sizes: map[string]*[2]sample{}, ahead: roundTrip.Seconds()*float64(hz) + 1}
	if ms := info.Prediction.InputDelay; ms > 0 {
		m.ahead = max(0, m.ahead-float64(hosting.DelayTicks(ms, hz)))
	}
	for _, k := range def.Kinds {
		kind := info.Prediction.Kinds[k.Name]
		for i, f := range k.Fields {
			if def.TypeInfo == "" && f.Linear && !f.Wrap {
				kind.List, kind.Axes = k.Name, append(kind.Axes, measuredAxis{i, 1})
			}
		}
		m.kinds = append(m.kinds, kind)
	}
	return m
}

// play plays one match, or as many as it takes to fill its ticks.
func (m *meter) play(setup game.Setup, o Options) error {
	f := &foresight{def: m.def}
	window := m.def.Every + int(m.ahead) + 2 // from the earlier state to the tick after the one on screen
	for range o.Ticks {
		if f.sim == nil || f.sim.Ended {
			if err := f.begin(setup, o.Players); err != nil {
				return err
			}
			f.sim.Services, f.stride = o.Services, 1
			setup.Seed += uint64(o.Runs)
		}
		if f.step(); len(f.past) < window {
			continue
		}
		if people := f.past[0].people; int(f.sim.Tick)%m.def.Every == 0 && len(people) > 0 {
			m.measure(f, people[m.frames%len(people)].Number)
		}
		f.past = f.past[1:]
	}
	return nil
}

// measure compares what two consecutive state frames predict for the same moment.
func (m *meter) measure(f *foresight, me uint32) {
	if _, stays := f.past[m.def.Every].sights[me]; !stays {
		return
	}
	m.frames++
	before := map[uint32][]float64{}
	for _, r := range m.predict(f, 0, me) {
		before[r.ID] = m.position(r)
	}
	for _, r := range m.predict(f, m.def.Every, me) {
		kind, was, is := m.kinds[r.Kind], before[r.ID], m.position(r)
		if is == nil || len(was) != len(is) {
			continue
		}
		if m.sizes[kind.List] == nil {
			m.sizes[kind.List] = new([2]sample)
		}
		s := &m.sizes[kind.List][0]
		if r.Other {
			s = &m.sizes[kind.List][1]
		}
		squares, teleport := 0.0, false
		for i, a := range kind.Axes {
			d, jump := math.Round(is[i]-was[i]), m.def.Kinds[r.Kind].Fields[a.Field].Jump
			squares, teleport = squares+d*d/a.Scale/a.Scale, teleport || jump != 0 && math.Abs(d) > float64(jump)
		}
		switch weight := 1 - float64(r.Lag[0]); {
		case squares == 0 || weight == 0:
		case teleport:
			s.teleports++
		default:
			s.distances = append(s.distances, weight*math.Sqrt(squares))
		}
	}
}

// predict plays from a remembered state to the tick before the last one, and then that one.
func (m *meter) predict(f *foresight, from int, me uint32) []predict.Row {
	state := predict.State{Sight: f.past[from].sights[me], Players: f.past[from].people, WithOthers: true,
		Clock: f.past[from].clock}
	for i, later := range f.past[from+1 : len(f.past)-1] {
		for _, in := range later.inputs[me] {
			state.Waiting = append(state.Waiting, predict.Sample{Input: in, Tick: state.Tick + uint32(i) + 1})
		}
	}
	now, _ := game.MergeInputs(f.past[len(f.past)-1].inputs[me])
	return f.player.Play(&state, f.sim.Tick-1, now)
}

// position returns where a row is on screen, in the steps of its axes; nil if it has none, or comes or goes.
func (m *meter) position(r predict.Row) (at []float64) {
	_, part := math.Modf(m.ahead)
	for _, a := range m.kinds[r.Kind].Axes {
		if r.Is == nil || r.Next == nil {
			return nil
		}
		f, from := m.def.Kinds[r.Kind].Fields[a.Field], float64(r.Is[a.Field])
		if d := change(f, r.Is[a.Field], r.Next[a.Field]); f.Jump != 0 && max(d, -d) > f.Jump {
			at = append(at, float64(r.Next[a.Field]))
		} else {
			at = append(at, from+part*float64(d))
		}
	}
	return at
}

func (m *meter) report(hz int) CorrectionReport {
	minutes := float64(m.frames*m.def.Every) / float64(hz) / 60
	summarize := func(s sample) CorrectionSizes {
		out := CorrectionSizes{Count: len(s.distances), Teleports: s.teleports}
		slices.Sort(s.distances)
		for _, d := range s.distances {
			out.PerMinute += d / minutes
			out.P90, out.Largest = s.distances[out.Count*9/10], d
		}
		return out
	}
	r := CorrectionReport{lists: map[string]ListCorrections{}}
	for name, s := range m.sizes {
		r.lists[name] = ListCorrections{Own: summarize(s[0]), Others: summarize(s[1])}
	}
	return r
}
