package loop

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/diagnostics"
	"github.com/overtime-server/overtime/game/journal"
)

// A match with Config.Node keeps a diagnostics.Log. This file writes what happens to the players, and journals the log
// now and then; delays.go writes what happens to the ticks.

const (
	// After an incident, the log is journaled once a second, unless it is so large that this would exceed a rate.
	journalRate   = 2048 // bytes a second,
	ratePerPlayer = 32   // and so many more for each seat that is taken
	routineFactor = 5    // times less often if only pings have changed

	maxName = 64 // bytes
)

// observer has the diagnostics of a match.
type observer struct {
	mu  sync.Mutex       // guards log, which only the match's goroutine changes
	log *diagnostics.Log // nil: the match keeps none

	deletions map[string]int64 // guarded by mu; see ForgetBefore

	flush atomic.Bool // see FlushDiagnostics

	// owned by the match's goroutine; times are since the match's start
	seats     map[uint32]*observedSeat
	delays    delays
	sampled   time.Duration
	journaled time.Duration
	size      int // of the log at that time
	news      news
	awaits    bool     // players were connected to the previous node, and none has followed yet
	forgotten []string // ids, in this tick; see Match.Forget
}

// news says how soon the log has to be journaled.
type news uint8

const (
	noNews news = iota
	routineNews
	urgentNews
	immediateNews
)

type observedSeat struct {
	*diagnostics.Player
	seat   *seatOf
	linked bool  // the player has had a connection on this node
	ping   int64 // the last one, in ms
}

// Diagnostics returns the match's diagnostics in an internal encoding, or nil without Config.Node. They include ticks
// that are not released. Any goroutine.
func (m *Match) Diagnostics() []byte {
	o := &m.observer
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.log == nil {
		return nil
	}
	return o.log.Encode()
}

// Diagnosed returns the ids of the players in Diagnostics: those among ids, or all if that is nil. Any goroutine.
func (m *Match) Diagnosed(ids []string) (found []string) {
	o := &m.observer
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.log == nil {
		return nil
	}
	for _, p := range o.log.Players {
		if ids == nil || slices.Contains(ids, p.ID) {
			found = append(found, p.ID)
		}
	}
	return found
}

// ForgetBefore removes from the diagnostics, within a second, what they have of a player from before their deletion.
// Unlike Forget, it is for one who has come back. Any goroutine.
func (m *Match) ForgetBefore(id string, deleted time.Time) {
	o := &m.observer
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.log == nil || o.log.Find(id) == nil {
		return
	}
	if o.deletions == nil {
		o.deletions = map[string]int64{}
	}
	o.deletions[id] = max(o.deletions[id], deleted.UnixMilli())
}

// FlushDiagnostics has the next tick journal what is new in the diagnostics, for a match that is about to sleep. Any
// goroutine.
func (m *Match) FlushDiagnostics() { m.observer.flush.Store(true) }

// startDiagnostics continues the log that the core has, or begins one. The planner must have its seats.
func (m *Match) startDiagnostics() {
	if m.cfg.Node == "" {
		return
	}
	o, c, now := &m.observer, m.core, time.Now().UnixMilli()
	log, err := diagnostics.Decode([]byte(c.diagnostics.data))
	if err != nil {
		log = &diagnostics.Log{Game: c.def.Name, From: now, To: now}
	}
	var gap int64
	if o.awaits = slices.ContainsFunc(c.players, func(p *player) bool { return p.online }); o.awaits {
		if gap = max(1, now-log.To); !m.cfg.LastTick.IsZero() {
			gap = max(1, min(time.Since(m.cfg.LastTick)-m.interval(), time.Since(m.cfg.OwnerLost)).Milliseconds())
		}
	}
	log.Local, log.KeepsNumbers = !c.has(behavior.Diagnostics), c.has(behavior.ErasedNumbers)
	log.Continue(m.cfg.Node, now, gap)
	o.log, o.seats, o.news, o.size = log, map[uint32]*observedSeat{}, immediateNews, len(c.diagnostics.data)
	known := map[string]*diagnostics.Player{}
	for _, p := range log.Players {
		if known[p.ID] = p; p.Left == 0 && !m.plan.plays(p.ID) {
			p.Leave(log.To)
		}
	}
	for _, s := range m.plan.seats {
		o.seat(s, known[s.id], now)
	}
	log.Trim(now)
}

func (p *planner) plays(id string) bool { return p.ids[id] != nil && !p.ids[id].who.Spectator }

// seat begins to observe a seat. p is what the log has of its player, or nil.
func (o *observer) seat(s *seatOf, p *diagnostics.Player, now int64) {
	if s.who.Spectator {
		return
	}
	if p == nil {
		p = &diagnostics.Player{ID: s.id, Joined: now, Seated: now}
		o.log.Players = append(o.log.Players, p)
	} else if p.Left != 0 {
		p.Seated = now
	}
	p.Name, p.Bot, p.Left = game.CutText(s.who.Name, maxName), s.who.Bot, 0
	if !s.away { // the previous node may not have journaled their return
		p.Offline = 0
	}
	p.Sit(s.number)
	o.seats[s.number] = &observedSeat{Player: p, seat: s, linked: s.link != nil}
}

// observePlayers follows a record that was applied, before the planner learns of that.
func (m *Match) observePlayers(rec *journal.Record, at time.Duration) {
	o, p := &m.observer, &m.plan
	due := at-o.sampled >= time.Second || m.core.stopped
	if o.log == nil || !due && len(rec.Events)+len(p.joined)+len(m.core.cur.departed)+len(o.forgotten) == 0 {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	now := time.Now().UnixMilli()
	if o.log.To = now; due {
		o.sampled = at
		o.sample(p.seats, now, at)
	}
	for i := range rec.Events {
		if e := &rec.Events[i]; e.Kind == game.EventRename && o.seats[e.Player] != nil {
			o.seats[e.Player].Name = game.CutText(string(e.Data), maxName)
		}
		// Whoever has not followed the match to this node has lost their connection by the change of node.
		if e := &rec.Events[i]; e.Kind == game.EventDrop {
			if s := o.seats[e.Player]; s != nil && s.linked {
				o.measure(s, now, at)
				if s.seat.hungUp {
					s.HangUp(now)
				} else {
					s.Disconnect(now)
				}
				s.seat.hungUp = false
				o.note(urgentNews)
			}
		}
	}
	for _, gone := range m.core.cur.departed {
		if s := o.seats[gone.number]; s != nil {
			o.measure(s, now, at)
			s.Leave(now)
			delete(o.seats, gone.number)
			o.note(urgentNews)
		}
	}
	for _, joined := range p.joined {
		switch s := o.seats[joined.number]; {
		case s == nil && m.core.find(joined.number) != nil:
			o.seat(joined, o.log.Find(joined.id), now)
		case s == nil:
		case s.linked || s.Disconnected():
			s.Reconnect(now)
			s.linked = true
		case o.awaits && p.grace != 0 && !s.Bot:
			o.log.Resume(now)
			s.linked, o.awaits = true, false
		default:
			s.linked = true
		}
		o.note(urgentNews)
	}
	o.forget()
}

// forget removes what deleted players have left in the log.
func (o *observer) forget() {
	if len(o.deletions) > 0 {
		for _, s := range o.seats {
			s.Seated = max(s.Seated, o.deletions[s.ID]+1) // whoever may keep their seat stays in the log
		}
		if o.log.Forget(o.deletions) {
			o.note(immediateNews)
		}
	}
	deleted := func(x *diagnostics.Player) bool { return x.Left != 0 && slices.Contains(o.forgotten, x.ID) }
	if len(o.forgotten) > 0 && o.log.Erase(deleted) {
		o.note(immediateNews)
	}
	o.forgotten, o.deletions = nil, nil
}

// observeItems finds the players whom the next record forgets.
func (o *observer) observeItems(items []item) {
	for i := range items {
		if items[i].kind == itemForget && o.log != nil {
			o.forgotten = append(o.forgotten, items[i].id)
		}
	}
}

func (o *observer) note(n news) { o.news = max(o.news, n) }

// sample takes the measurements of all seats.
func (o *observer) sample(seats []*seatOf, now int64, at time.Duration) {
	if slices.ContainsFunc(seats, func(s *seatOf) bool { return s.health.stall > 0 && !s.who.Spectator }) {
		var stalls []int64
		for _, s := range seats {
			if s.link != nil && !s.who.Bot && !s.who.Spectator { // a bot may run on the node, and anybody may watch
				stalls = append(stalls, s.health.stall.Milliseconds())
			}
		}
		if length := diagnostics.SharedStall(stalls); length > 0 {
			o.log.Note(diagnostics.Outage, now, length)
			o.delays.disturb(time.Duration(length)*time.Millisecond, at)
			o.note(urgentNews)
		}
	}
	for _, seat := range seats {
		if s := o.seats[seat.number]; s != nil {
			o.measure(s, now, at)
		}
	}
}

// measure takes and resets the measurements of a seat. A delay of the match itself shows in them too, so whatever that
// can explain is left out.
func (o *observer) measure(s *observedSeat, now int64, at time.Duration) {
	h, disturbed := s.seat.health, o.delays.disturbance(at)
	if s.seat.health = (linkHealth{}); h == (linkHealth{}) {
		return
	}
	ping := (h.trip + time.Millisecond - 1).Milliseconds()
	if disturbed > 0 {
		ping = min(ping, cmp.Or(s.ping, max(0, ping-disturbed.Milliseconds())))
	}
	s.ping = cmp.Or(ping, s.ping)
	if at < o.delays.settled {
		h.corrected = 0
	}
	if ping+int64(h.corrected)+int64(h.refused) > 0 {
		s.Measure(now, ping, int64(h.corrected), int64(h.refused))
		o.note(routineNews)
	}
	if h.stall >= noticeable+2*disturbed && !s.Disconnected() {
		s.Stall(now, h.stall.Milliseconds())
		o.note(urgentNews)
	}
}

// ping returns the last round trip of a connected player in milliseconds, or 0.
func (o *observer) ping(p *player) int {
	if s := o.seats[p.number]; s != nil && p.online {
		return int(s.ping)
	}
	return 0
}

// journalDiagnostics trims the log and adds it to a record, if that is due. The record stays a quiet one.
func (m *Match) journalDiagnostics(rec *journal.Record, at time.Duration) {
	o := &m.observer
	flush := o.flush.Load() && o.flush.Swap(false)
	if o.news == noNews {
		return
	}
	pause := max(time.Second, time.Duration(o.size)*time.Second/time.Duration(journalRate+ratePerPlayer*len(o.seats)))
	if o.news == routineNews {
		pause *= routineFactor
	}
	if at-o.journaled < pause && o.news != immediateNews && !flush && !m.restsAfter(rec.Tick) {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.journaled, o.news = at, noNews
	if o.log.Trim(time.Now().UnixMilli()); o.log.Local {
		return
	}
	if data := o.log.Encode(); len(data) <= journal.MaxDiagnostics {
		rec.Diagnostics, o.size = string(data), len(data)
	}
}
