package client

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

// prediction connects a session's game loop with a predict.Screen.
type prediction struct {
	def      game.Def
	static   []byte
	replaced bool // def and static are new since the last update
	log      *slog.Logger

	screen   *predict.Screen // nil while nothing is predicted
	welcome  *schema.Welcome // of the last setup
	trouble  string          // that was logged last
	steering steering
	texts    map[int32]string

	overrides map[string]map[uint32]*rowValues // by kind and id; nil hides a row
	events    []predict.Event
	open      []uint32 // the handles of messages that are neither confirmed nor withdrawn
	figures   []predict.Figures
	buttons   uint16
}

// update takes the news, whose messages it edits, and draws a frame.
func (p *prediction) update(n *news, w *schema.Welcome, now time.Duration, moment float64, held game.Input) {
	p.events = nil
	if n.moved != nil || p.replaced {
		p.stop(nil)
		p.steering, p.welcome, p.figures, p.replaced = steering{}, nil, nil, false
	}
	if n.steering != nil {
		p.steering = *n.steering
		p.addSamples()
	}
	changes := p.usableChanges(n.states)
	if len(changes) > 0 && changes[0].Whole && w != p.welcome {
		p.setup(w, changes[0].settings)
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
	for _, c := range changes {
		if c.Whole {
			p.texts = map[int32]string{}
		}
		maps.Copy(p.texts, c.Texts)
		c.Time, c.Texts = t, p.texts
		u, err := p.screen.Receive(&c.Change)
		if err != nil {
			p.stop(err)
			return
		}
		p.apply(u, n)
	}
	p.apply(p.screen.Draw(predict.Frame{Time: t, Moment: moment, Held: held, Resting: p.steering.resting}), n)
	p.figures = p.screen.Figures()
}

// usableChanges returns the changes from the last whole one on. Those before it may have a gap.
func (p *prediction) usableChanges(states []arrived) (changes []*stateChange) {
	for _, a := range states {
		switch c := a.change; {
		case a.viewpoint != game.Viewpoint{}: // it is set up again when the player's own view is back
			p.stop(nil)
			p.welcome, changes = nil, nil
		case c == nil:
		case !c.offered:
			p.stop(errors.New("the server does not offer it for this game, or has not loaded its module yet"))
		case c.Whole:
			changes = append(changes[:0], c)
		default:
			changes = append(changes, c)
		}
	}
	return changes
}

func (p *prediction) setup(w *schema.Welcome, settings []byte) {
	p.welcome, p.screen = w, cmp.Or(p.screen, &predict.Screen{})
	if w.Game != p.def.Name {
		p.stop(errors.New("Session.Predict lacks the logic of the game " + w.Game))
		return
	}
	if sum := sha256.Sum256(p.static); w.MapHash != "" && w.MapHash != hex.EncodeToString(sum[:16]) {
		p.stop(errors.New("the match has another map than Session.Predict was given"))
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

// stop ends prediction until the next setup, and withdraws its open messages.
func (p *prediction) stop(err error) {
	for _, handle := range p.open {
		p.events = append(p.events, predict.Event{Type: predict.Withdrawn, Handle: handle})
	}
	p.screen, p.overrides, p.open, p.buttons = nil, nil, nil, 0
	if err != nil && err.Error() != p.trouble {
		p.trouble = err.Error()
		p.log.Warn("client-side prediction is off", "err", err)
	}
}

// withoutConfirmed removes the server's copies of the messages that were predicted, unless they tell of a gap.
func (p *prediction) withoutConfirmed(all []Message) []Message {
	return slices.DeleteFunc(all, func(m Message) bool {
		return m.Kind == schema.MessageGame && p.settle(p.screen.Confirm(m.Data)) && m.Missed == 0
	})
}

// settle forgets a handle, and reports whether its message was open.
func (p *prediction) settle(handle uint32) bool {
	i := slices.Index(p.open, handle)
	if i >= 0 {
		p.open = slices.Delete(p.open, i, i+1)
	}
	return i >= 0
}

func (p *prediction) apply(u *predict.Update, n *news) {
	p.buttons, p.events = u.Buttons, append(p.events, u.Events...)
	for _, e := range u.Events {
		switch e.Type {
		case predict.Sent:
			n.messages = append(n.messages, Message{Kind: schema.MessageGame, Data: e.Data})
			p.open = append(p.open, e.Handle)
		case predict.Withdrawn:
			p.settle(e.Handle)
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
