package playback

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// playback is a match that shows another one, which was recorded. Who looks has the number, name and team of somebody in that.
type playback struct {
	recording *recording
	orders    chan func() // from any goroutine: run by the match's, between two ticks

	// owned by the match's goroutine
	cursor  *cursor
	on      bool    // players may look; before, ticks pass until they are those of the recording
	playing bool    // else it stands still
	speed   float64 // times that of the recording
	due     float64 // ticks that are to be played, less than one
	ahead   int32   // ticks that this match has run more than the recorded one
	trouble string  // why it cannot go on
}

func newPlayback(t *recording) *playback {
	return &playback{recording: t, orders: make(chan func()), cursor: newCursor(t), speed: 1}
}

// def is the game of this match.
func (p *playback) def() game.Def {
	d := p.recording.def
	d.MinClient, d.Door, d.Bots, d.Viewpoint, d.ViewRows = 0, nil, nil, nil, nil
	d.OptionsDoor, d.Listing = nil, nil
	d.Loads, d.Unattended, d.Brain, d.Rounds = nil, true, nil, 0
	d.Hz, d.Every = p.recording.head.Hz, p.recording.head.Every
	d.MostSeats, d.LargeSaves = game.MostSeats, false
	d.Kinds = slices.Clone(d.Kinds)
	for i := range d.Kinds {
		d.Kinds[i].Past = false
	}
	if d.Static != nil {
		d.Static = func(game.Setup) []byte { return p.cursor.core.Static() }
	}
	d.New, d.Blank = func(game.Setup) (game.Match, error) { return p, nil }, nil
	return d
}

// open returns a match that stands where the recording begins, with everybody in it who ever was.
func (p *playback) open(id string) (*loop.Core, error) {
	if err := p.cursor.seek(p.recording.first); err != nil {
		return nil, err
	}
	def := p.def()
	core, err := loop.NewCore(def, journal.Header{
		Match: id, Epoch: 1, Game: def.Name, Version: def.Version, Hz: def.Hz, Every: def.Every, Seats: game.MostSeats,
		SeatHold: math.MaxUint32, Pause: -1, Format: journal.Latest(),
	})
	if err != nil {
		return nil, err
	}
	joins, leaves := journal.Record{Tick: 1}, journal.Record{Tick: 2}
	for n, i := uint32(1), 0; i < len(p.recording.people); n++ {
		who, away := p.recording.people[i], journal.Event{Kind: game.EventDrop, Player: n} // until somebody looks from there
		if who.Number == n {
			i++
		} else { // left before the recording begins
			who, away.Kind = game.Player{}, game.EventLeave
		}
		leaves.Events = append(leaves.Events, away)
		joins.Events = append(joins.Events, journal.Event{Kind: game.EventJoin, Player: n, Join: journal.Join{ID: seatID(n), Name: who.Name, Team: who.Team, Bot: who.Bot}})
	}
	for tick := uint32(1); tick < max(3, p.recording.first); tick++ {
		rec := &journal.Record{Tick: tick}
		switch tick {
		case 1:
			rec = &joins
		case 2:
			rec = &leaves
		}
		if err := core.Apply(rec); err != nil {
			return nil, err
		}
	}
	p.on, p.playing = true, true
	return core, nil
}

// seatID is the id of the seat of a player.
func seatID(number uint32) string { return fmt.Sprintf("seat-%d", number) }

// do runs a function between two ticks, and returns when it has. Any goroutine.
func (p *playback) do(ctx context.Context, order func()) error {
	done := make(chan struct{})
	select {
	case p.orders <- func() { defer close(done); order() }:
		<-done
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Step implements game.Match.
func (p *playback) Step(t *game.Tick) {
	if !p.on {
		return
	}
	for waiting := true; waiting; {
		select {
		case order := <-p.orders:
			order()
		default:
			waiting = false
		}
	}
	if p.playing {
		p.due += p.speed
		for ; p.due >= 1 && p.playing; p.due-- {
			p.advance(t)
		}
	}
	if p.cursor.core != nil {
		for _, x := range p.cursor.core.Players() {
			t.SetTeam(x.Number, x.Team)
		}
		p.ahead = int32(t.N - p.cursor.core.Tick())
	}
}

// advance plays a tick of the recording, and sends what its rules send.
func (p *playback) advance(t *game.Tick) {
	if p.cursor.core == nil || p.cursor.core.Tick() >= p.recording.last {
		p.playing = false
		return
	}
	if err := p.cursor.next(); err != nil {
		p.playing, p.trouble = false, err.Error()
		return
	}
	for _, m := range p.cursor.current.match.sent {
		t.Send(m.to, m.data)
	}
}

// move goes to a tick, and stands still there.
func (p *playback) move(to uint32) {
	p.playing, p.due, p.trouble = false, 0, ""
	if err := p.cursor.seek(to); err != nil {
		p.trouble = err.Error()
	}
}

// play goes on, from the beginning if this is the end, or stands still.
func (p *playback) play(on bool) {
	if on && (p.cursor.core == nil || p.cursor.core.Tick() >= p.recording.last) {
		p.move(p.recording.first)
	}
	p.playing, p.due = on, 0
}

// status says where the playback is, and with rows what there is to see.
func (p *playback) status(rows bool) status {
	s := status{Playing: p.playing, Speed: p.speed, Trouble: p.trouble}
	if p.cursor.core == nil {
		return s
	}
	s.Tick = p.cursor.core.Tick()
	if !rows {
		return s
	}
	kinds := loop.Kinds(p.recording.def)
	for _, r := range p.cursor.rows.All() {
		x := row{Kind: kinds[r.Kind].Name, ID: r.ID, Channel: r.Channel.String(), Values: map[string]any{}}
		for i, v := range p.cursor.rows.Values(r) {
			if field := kinds[r.Kind].Fields[i]; field.Text {
				x.Values[field.Name] = p.cursor.rows.TextOf(v)
			} else {
				x.Values[field.Name] = v
			}
		}
		s.Rows = append(s.Rows, x)
	}
	return s
}

// Rows implements game.Match: it shows what the recorded match shows. The row about that match comes before the one about this match, so clients take it.
func (p *playback) Rows(r *game.Rows) {
	if p.cursor.core == nil {
		return
	}
	p.cursor.current.match.Rows(r)
	about := uint8(len(p.recording.def.Kinds))
	for _, row := range p.cursor.rows.Channel(game.All) {
		if row.Kind != about {
			continue
		}
		v := r.Put(game.All, row.ID-min(row.ID, 1), about)
		copy(v, p.cursor.rows.Values(row))
		for _, tick := range []*int32{&v[2], &v[3]} { // since and until, by the clock that clients have
			if *tick != 0 {
				*tick += p.ahead
			}
		}
	}
}

// Save implements game.Match. A playback never leaves its process.
func (p *playback) Save(b []byte) []byte { return b }

// Load implements game.Match.
func (p *playback) Load([]byte) error { return nil }
