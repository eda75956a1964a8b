package client

import (
	"math"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
)

// Predict turns on client-side prediction with the game's logic, which then runs in [Session.Update]. Rows returns
// predicted rows ahead of the server, and Messages has predicted messages at once and only once. static is the match's
// map, if the game has one. Call Predict again after a transfer to another game or map.
//
// The server may run a later version of the game. If the logic does not fit it, the session says why in Config.Log, and
// interpolates.
func (s *Session) Predict(def game.Def, static []byte) {
	s.prediction = &prediction{def: def.WithDefaults(), static: static, log: s.client.cfg.Log}
	s.predicts.Store(true)
}

// PredictionEvents returns what prediction has reported in the last Update: which provisional rows the server has
// confirmed under which ids, and which predicted messages were sent or withdrawn.
func (s *Session) PredictionEvents() []predict.Event {
	if s.prediction == nil {
		return nil
	}
	return s.prediction.events
}

// Corrections returns how much the server has corrected each predicted list.
func (s *Session) Corrections() []predict.Figures {
	if s.prediction == nil || s.prediction.screen == nil {
		return nil
	}
	return slices.Clone(s.prediction.screen.Figures())
}

// updatePrediction is the last part of Update.
func (s *Session) updatePrediction() {
	s.mu.Lock()
	held := s.input.peek()
	s.mu.Unlock()
	s.prediction.update(&s.now, s.welcome, s.client.now(), s.picture.at, held)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reported = s.prediction.buttons
}

// sighting is a state as prediction takes it.
type sighting struct {
	predict.Change
	settings []byte
}

// sighting copies the newest state. It returns nil if the server offers the player no prediction.
func (c *Client) sighting() *sighting {
	if !c.knows || c.welcome.Spectator {
		return nil
	}
	var sight game.Sight
	c.state.Sight(&sight, len(c.welcome.Kinds))
	var numbers []int32
	texts := map[int32]string{}
	for i := range sight.Rows {
		r, start := &sight.Rows[i], len(numbers)
		numbers = append(append(numbers, r.Values...), r.Moved...)
		r.Values, r.Moved = numbers[start:][:len(r.Values)], numbers[start+len(r.Values):]
		for f, v := range r.Values {
			if c.welcome.Kinds[r.Kind].Fields[f].Text {
				texts[v] = c.state.Text(v)
			}
		}
	}
	return &sighting{settings: c.settings, Change: predict.Change{Tick: sight.Tick, Players: c.appendPlayers(nil),
		Whole: true, Rows: sight.Rows, Texts: texts, AfterQuiet: c.link.quiet.resumes}}
}

// steering is the client's input and clock at one of its ticks.
type steering struct {
	samples  []predict.Sample // from the last answered one on
	at       time.Duration
	tick     float64 // that input made then is for
	hz, trip float64
	resting  uint32 // see predict.Frame
}

// steering is called at each beat, after its sample if there is one.
func (c *Client) steering() *steering {
	hz, q := c.clock.hz, &c.link.quiet
	s := &steering{samples: c.appendWaiting([]predict.Sample{sampleOf(&c.pending.done)}), at: c.link.beat.due,
		tick: float64(c.Target()), hz: hz, trip: c.clock.rtt().Seconds() * hz}
	if since := c.now() - c.clock.lastAt; c.clock.last != 0 && since <= longestFrame {
		s.tick = float64(c.clock.last) + math.Round(since.Seconds()*hz)
	}
	if q.heartbeat != 0 && c.pending.len() == 0 && len(c.commands.items) == 0 {
		s.resting = q.received + uint32(max(0, min(c.now()-q.arrived-leastMargin, q.heartbeat)).Seconds()*hz)
	}
	return s
}

func (s *steering) time(now time.Duration) predict.Time {
	return predict.Time{Now: now.Seconds() * 1000, Input: s.tick + (now-s.at).Seconds()*s.hz, Trip: s.trip}
}
