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
	if s.prediction == nil {
		s.prediction = &prediction{log: s.client.cfg.Log}
	}
	s.prediction.def, s.prediction.static, s.prediction.replaced = def.WithDefaults(), static, true
	s.feed.current.Store(false)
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

// Corrections returns how much the server has corrected each predicted list, also after the match has ended.
func (s *Session) Corrections() []predict.Figures {
	if s.prediction == nil {
		return nil
	}
	return slices.Clone(s.prediction.figures)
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
