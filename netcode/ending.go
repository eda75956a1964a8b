package netcode

import (
	"context"
	"slices"
	"time"
	"unique"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

// Ending is the part of a farewell that is small enough to store: the result, and who may learn it. It has neither
// the final state nor other messages. Its JSON is stored and sent between nodes. It must not be changed.
type Ending struct {
	Until    time.Time   `json:"until"` // the end of the seat hold
	Epoch    uint32      `json:"epoch"`
	Tick     uint32      `json:"tick"`
	Hz       int         `json:"hz"`
	Every    int         `json:"every"`
	MaxSeats int         `json:"max_seats"`
	Result   []byte      `json:"result,omitempty"` // exactly as players are sent it
	Seats    []EndedSeat `json:"seats"`
}

// EndedSeat is a player or spectator who had a seat when a match ended.
type EndedSeat struct {
	ID        string `json:"id"`
	Number    uint32 `json:"number,omitempty"`
	Name      string `json:"name,omitempty"`
	Team      uint32 `json:"team,omitempty"`
	Spectator bool   `json:"spectator,omitempty"`
	Online    bool   `json:"online,omitempty"`  // the player was connected, and so has probably seen the end
	Message   uint32 `json:"message,omitempty"` // number of the message with the result; 0: none was outstanding
}

// Ended returns how the match ended for its players. It is nil until Done is closed, and if the match had no players,
// failed, moved or was stopped with its node. Any goroutine.
func (m *Match) Ended() *Ending { return m.ending.Load() }

// keepEnding derives the match's Ending from its farewell. told are the sessions that are connected.
func (m *Match) keepEnding(f *loop.Frame, w *farewell, told []*session) {
	cfg, online := m.Config(), map[string]bool{}
	for _, x := range told {
		online[x.member.seat.ID] = true
	}
	e := &Ending{
		Until: time.Now().Add(cfg.SeatHold).UTC(), Epoch: cfg.Epoch, Tick: f.Tick, Hz: cfg.Hz, Every: cfg.Every,
		MaxSeats: cfg.Seats, Result: f.Result(), // also if everybody has acknowledged it, as between two rounds
	}
	var result *keptMessage // the last one is the same for everybody
	f.Seats(func(s loop.Seat) {
		seat := EndedSeat{s.ID, s.Player.Number, s.Player.Name, s.Player.Team, s.Player.Spectator, online[s.ID], 0}
		for _, k := range slices.Backward(w.seats[s.ID].messages) {
			if k.kind == loop.MessageResult {
				seat.Message, result = k.number, &k
				break
			}
		}
		e.Seats = append(e.Seats, seat)
	})
	if result != nil {
		e.Result = []byte(result.data.Value())
	}
	if len(e.Seats) > 0 {
		m.ending.Store(e)
	}
}

// tellEnding is tellFarewell for a match of which only Config.Ended knows. It is called by the read goroutine.
func (x *session) tellEnding(match string) bool {
	s := x.srv
	if s.cfg.Ended == nil {
		return false
	}
	if !s.lateEntries.take(x.player, int64(time.Since(s.began)), 1) { // other nodes are asked
		x.refuse(schema.CloseRateLimit, "entries")
		return true
	}
	ctx, cancel := context.WithTimeout(s.ctx, routeTimeout)
	defer cancel()
	def, e := s.cfg.Ended(ctx, match, x.player)
	if e == nil {
		return false
	}
	i := slices.IndexFunc(e.Seats, func(seat EndedSeat) bool { return seat.ID == x.player })
	if i < 0 || e.Seats[i].Message == 0 {
		return false
	}
	if def.Pinned { // the match may have had a lower minimum, and its players need no update to learn the result
		def.MinClient = 0
	}
	seat := e.Seats[i]
	player := game.Player{Number: seat.Number, Name: seat.Name, Team: seat.Team, Spectator: seat.Spectator}
	cfg := loop.Config{ID: match, Game: def, Epoch: e.Epoch, Hz: e.Hz, Every: e.Every, Seats: e.MaxSeats}
	return x.tellFrom(&farewell{
		code: schema.CloseMatchOver, reason: loop.OverFinished.String(), minClient: def.MinClient,
		welcome: s.commonWelcome(&cfg, delta.KindsToWire(loop.Kinds(def))),
		entries: &buckets{size: 1}, // no second limit
		seats: map[string]*lastSeat{seat.ID: {
			Seat:     loop.Seat{Player: player, ID: seat.ID, Message: seat.Message - 1, Tick: e.Tick},
			messages: []keptMessage{{seat.Message, loop.MessageResult, unique.Make(string(e.Result))}},
		}},
	})
}
