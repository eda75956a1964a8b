package client

import (
	"cmp"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

// prediction connects a session's game loop with a predict.Screen.
type prediction struct {
	def    game.Def
	static []byte
	log    *slog.Logger

	screen   *predict.Screen // nil while nothing is predicted
	welcome  *schema.Welcome // of the last setup
	trouble  string          // that was logged last
	steering steering
	texts    map[int32]string

	overrides map[string]map[uint32]*rowValues // by kind and id; nil hides a row
	events    []predict.Event
	buttons   uint16
}

// update takes the news, whose messages it edits, and draws a frame.
func (p *prediction) update(n *news, w *schema.Welcome, now time.Duration, moment float64, held game.Input) {
	p.events = nil
	if n.moved != nil {
		p.stop(nil)
		p.steering = steering{}
	}
	if n.steering != nil {
		p.steering = *n.steering
		p.addSamples()
	}
	states := slices.DeleteFunc(slices.Clone(n.states), func(a arrived) bool { return a.sighting == nil })
	if len(states) > 0 && w != p.welcome {
		p.setup(w, states[0].sighting.settings)
	}
	if p.screen == nil {
		return
	}
	n.messages = p.withoutConfirmed(n.messages)
	if n.ended {
		p.stop(nil)
		return
	}
	t := p.steering.time(now)
	for _, a := range states {
		a.sighting.Time, p.texts = t, a.sighting.Texts
		u, err := p.screen.Receive(&a.sighting.Change)
		if err != nil {
			p.stop(err)
			return
		}
		p.apply(u, n)
	}
	p.apply(p.screen.Draw(predict.Frame{Time: t, Moment: moment, Held: held, Resting: p.steering.resting}), n)
}

func (p *prediction) setup(w *schema.Welcome, settings []byte) {
	p.welcome, p.screen = w, cmp.Or(p.screen, &predict.Screen{})
	if w.Game != p.def.Name || w.MapHash != "" && p.static == nil {
		p.stop(errors.New("Session.Predict lacks the logic or the map of the game " + w.Game))
		return
	}
	kept, err := p.screen.Setup(p.def, predict.Match{
		Setup: game.Setup{Hz: int(w.Hz), Seats: int(w.Seats), Static: p.static, Settings: settings},
		ID:    w.Match, Player: w.Player, Every: int(w.Every), Description: w.Description,
		Kinds: delta.KindsFromWire(w.Kinds),
	})
	if err != nil {
		p.stop(err)
	} else if !kept {
		p.overrides = map[string]map[uint32]*rowValues{}
	}
	p.addSamples()
}

func (p *prediction) addSamples() {
	for i := 0; p.screen != nil && i < len(p.steering.samples); i++ {
		p.screen.AddSample(p.steering.samples[i])
	}
}

// stop ends prediction until the next connection.
func (p *prediction) stop(err error) {
	p.screen, p.overrides, p.buttons = nil, nil, 0
	if err != nil && err.Error() != p.trouble {
		p.trouble = err.Error()
		p.log.Warn("client-side prediction is off", "err", err)
	}
}

// withoutConfirmed removes the server's copies of the messages that were predicted, unless they tell of a gap.
func (p *prediction) withoutConfirmed(all []Message) []Message {
	return slices.DeleteFunc(all, func(m Message) bool {
		return m.Kind == schema.MessageGame && p.screen.Confirm(m.Data) != 0 && m.Missed == 0
	})
}

func (p *prediction) apply(u *predict.Update, n *news) {
	p.buttons, p.events = u.Buttons, append(p.events, u.Events...)
	for _, e := range u.Events {
		switch e.Type {
		case predict.Sent:
			n.messages = append(n.messages, Message{Kind: schema.MessageGame, Data: e.Data})
		case predict.Warning:
			p.log.Warn("client-side prediction", "problem", string(e.Data))
		}
	}
	for _, o := range u.Rows {
		kind := &p.welcome.Kinds[o.Kind]
		if p.overrides[kind.Name] == nil {
			p.overrides[kind.Name] = map[uint32]*rowValues{}
		}
		switch rows := p.overrides[kind.Name]; o.Mode {
		case predict.Release:
			delete(rows, o.ID)
		case predict.Hide:
			rows[o.ID] = nil
		default:
			rows[o.ID] = p.rowValues(kind, o.Values)
		}
	}
}

func (p *prediction) rowValues(kind *schema.Kind, values []float64) *rowValues {
	n := len(values)
	r := &rowValues{kind: kind, values: make([]int32, n), texts: make([]string, n), drawn: slices.Clone(values)}
	for i, v := range values {
		if kind.Fields[i].Text {
			r.texts[i] = p.texts[int32(v)]
		}
	}
	return r
}

// over lays the overrides of a kind over its interpolated rows, which it overwrites. p may be nil.
func (p *prediction) over(rows []Row, kind string) []Row {
	if p == nil || len(p.overrides[kind]) == 0 {
		return rows
	}
	overrides := p.overrides[kind]
	rows = slices.DeleteFunc(rows, func(r Row) bool {
		_, ok := overrides[r.ID]
		return ok
	})
	for id, values := range overrides {
		if values != nil {
			rows = append(rows, Row{id, values})
		}
	}
	slices.SortStableFunc(rows, func(a, b Row) int { return cmp.Compare(a.ID, b.ID) })
	return rows
}
