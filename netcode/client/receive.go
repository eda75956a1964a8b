package client

import (
	"reflect"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
	"github.com/overtime-server/overtime/schema/wire"
)

const keyframeWait = time.Second // before a keyframe is asked for again

// receive takes one inflated message, answers it and sends what the handler staged. It is where the server's bytes are checked.
// Called with turn held.
func (c *Client) receive(l *link, b []byte) {
	m, err := schema.VerifyServer(b)
	if err != nil {
		c.malformed(l)
		return
	}
	began := c.now()
	c.clock.stalls.reading(began)
	if schema.IsFrame(&m) {
		c.frame(l, &m)
	} else {
		c.other(l, &m)
	}
	c.clock.stalls.worked(began, c.now())
	c.flush(l)
}

func (c *Client) malformed(l *link) {
	c.count.decodeErrors.Add(1)
	if c.state != nil {
		c.state.Reset()
	}
	l.fail(schema.CloseInconsistent)
}

// frame takes a state frame. The frame of channel All comes last in its tick. Those of the other channels wait for it,
// so that a handler never sees a part of a tick.
func (c *Client) frame(l *link, m *wire.ServerMessage) {
	if !l.welcomed || len(l.parts.ends) == delta.MaxChannels {
		c.malformed(l)
		return
	}
	if game.Channel(m.Channel()) != game.All {
		l.parts.add(m.Table().Bytes)
		return
	}
	l.endTransfer()
	if !l.framed {
		c.startState(l)
	}
	for _, x := range l.texts {
		c.state.SetText(int32(x.ID), x.Text)
	}
	l.texts, c.viewpoint = nil, game.Viewpoint(l.viewpoint)
	for part := range l.parts.take {
		if !l.cut {
			c.apply(l, part)
		}
	}
	if !l.cut {
		c.apply(l, m)
	}
}

// startState is called for the first tick of a connection. Until then, the state is that of the previous one, which
// numbered its texts differently.
func (c *Client) startState(l *link) {
	l.framed = true
	c.state.ForgetTexts()
	if c.state.Epoch() != c.welcome.Epoch {
		c.state.Reset() // only a keyframe leads into another epoch
	}
}

// apply applies the frame of one channel.
func (c *Client) apply(l *link, m *wire.ServerMessage) {
	if c.replays {
		c.applyRecorded(l, m)
		return
	}
	if m.Keyframe() {
		if m.Epoch() < c.epoch {
			l.stale()
			return
		}
		c.epoch = m.Epoch()
	}
	res, err := c.state.Apply(m)
	switch err {
	case nil:
		c.count.hashChecks.Add(1)
	case delta.ErrMalformed:
		c.malformed(l)
		return
	case delta.ErrHash:
		c.count.hashChecks.Add(1)
		c.count.hashMismatches.Add(1)
		fallthrough
	default:
		c.askKeyframe(l)
		return
	}
	if res.Clock {
		c.count.frames.Add(1)
		c.count.changed.Add(uint64(res.Changed))
		if res.Keyframe {
			c.count.keyframes.Add(1)
			c.wantKey = 0
		}
		if l.dog.frame(c.now()) {
			c.pingAt, c.ping = 0, 0
		}
		if l.beat.timer != nil && c.now()-l.beat.due > lateAfter {
			l.redundancy.policy.excuse(c.now()) // the program stood still, not the network
		}
		l.redundancy.policy.frame(c.now(), res.Tick, uint32(c.welcome.Every), l.dog.every)
		c.tick(l, res.Tick)
	}
}

// applyRecorded is apply for a replay, which may go back to earlier epochs and cannot ask for a keyframe.
func (c *Client) applyRecorded(l *link, m *wire.ServerMessage) {
	if res, err := c.state.Apply(m); err != nil {
		c.malformed(l)
	} else if res.Clock {
		c.readClock(res.Tick)
		l.show(res.Tick)
	}
}

// tick is called when the state of a tick is complete.
func (c *Client) tick(l *link, tick uint32) {
	now := c.now()
	silence := l.noteFrame(tick, now)
	if c.lastFrame != 0 && c.cfg.Gap != nil {
		c.cfg.Gap(max(0, now-c.lastFrame-silence))
	}
	c.lastFrame = now
	c.unacked = c.unacked || tick-c.acked >= ackEvery // when the match has gone back, too
	c.clock.frame(now, tick)
	c.readAck(now)
	c.readClock(tick)
	c.played(tick)
	l.showFrame()
}

func (c *Client) askKeyframe(l *link) {
	now := c.now()
	if c.wantKey != 0 && now-c.wantKey < keyframeWait {
		return
	}
	c.wantKey = now
	c.count.keyframeRequests.Add(1)
	l.write(c.writer.Keyframe())
	l.expectFrame()
}

// other takes everything that is not a state frame.
func (c *Client) other(l *link, m *wire.ServerMessage) {
	if w, ok := schema.ReadWelcome(m); ok && !c.onWelcome(l, w) {
		c.malformed(l)
		return
	}
	l.farewell(m)
	if u, ok := schema.ReadStandby(m); ok {
		c.stand(l, u)
	}
	if ms, ok := schema.ReadQuiet(m); ok {
		l.quiet.heartbeat = time.Duration(ms) * time.Millisecond
		c.count.quiet.Store(ms != 0)
		if ms == 0 {
			l.quiet.streak = 0 // the server is about to stop repeating
		}
	}
	if _, settings, ok := schema.ReadRules(m); ok {
		c.settings, c.knows = settings, true
	}
	if bytes, ok := schema.ReadFollows(m); ok {
		l.beginTransfer(bytes)
	}
	c.takeContext(l, m)
	if m.MessagesLength() > 0 {
		c.reliable(m)
	}
	if p, ok := schema.ReadPong(m); ok {
		c.onPong(p, c.now())
	}
	if t, ok := schema.ReadResume(m); ok {
		c.resumeBy(t)
	}
}

// takeContext takes what the following states are read by: the texts, the viewpoint and the roster.
func (c *Client) takeContext(l *link, m *wire.ServerMessage) {
	if m.TextsLength() > 0 && l.welcomed {
		l.texts = schema.AppendTexts(l.texts, m)
	}
	if v, ok := schema.ReadViewpoint(m); ok {
		l.viewpoint = v
	}
	if all, ok := schema.UpdateRoster(c.roster, m); ok {
		c.roster = all
		c.cfg.Handler.Roster(c, c.roster)
	}
}

// stand notes who stands by. Where nobody does any more, who did is still worth a try: every node knows the way to the match.
func (c *Client) stand(l *link, standby string) {
	if _, err := parse(standby); err != nil {
		standby = ""
	}
	if c.welcome.Standby = standby; standby != "" {
		c.stoodBy = standby
		c.visits.note(c.welcome.Match, standby)
	}
	l.guard(c.stoodBy != "" && c.stoodBy != l.addr)
}

// reliable hands out the messages that are new.
func (c *Client) reliable(m *wire.ServerMessage) {
	c.messages = schema.AppendMessages(c.messages[:0], m)
	for _, x := range c.messages {
		c.unacked = true
		if x.Number <= c.message {
			c.count.repeated.Add(1)
			continue
		}
		c.missed = int(x.Number - c.message - 1)
		c.count.missed.Add(uint64(c.missed))
		c.message = x.Number
		c.count.messages.Add(1)
		c.cfg.Handler.Message(c, x.Kind, x.Data)
	}
}

func (c *Client) onPong(p schema.Pong, now time.Duration) {
	if p.Client != c.ping || c.ping == 0 {
		return
	}
	c.ping = 0
	hz := c.clock.hz
	trip := max(0, now-c.pingAt-time.Duration(p.HeldMicros)*time.Microsecond)
	c.clock.pong(now, trip, float64(p.Tick)+float64(p.FracMicros)*hz/1e6, float64(p.LatenessMs)*hz/1e3)
	c.count.rttNanos.Store(uint64(c.clock.rtt()))
	c.link.dog.setTrip(c.clock.best.rtt) // with the program's own delays: a timeout had better be too long
}

// adopt readies the state for what follows a welcome. It returns false for one that makes no sense.
func (c *Client) adopt(w *schema.Welcome) bool {
	if w.Hz == 0 {
		return false
	}
	same := w.Match == c.welcome.Match && w.Player == c.welcome.Player
	if c.state == nil || !same || w.Every != c.welcome.Every || !reflect.DeepEqual(w.Kinds, c.welcome.Kinds) {
		state, err := delta.NewState(delta.KindsFromWire(w.Kinds), int(w.Every))
		if err != nil {
			return false
		}
		c.state = state
	}
	c.state.Resumed()
	if !same {
		c.pending, c.message = pending{}, w.Message
		c.changeCommands(func(q *commandQueue) { *q = commandQueue{} })
	}
	c.welcome = *w
	c.payloadLimit.Store(w.PayloadLimit)
	c.matchKind = slices.IndexFunc(w.Kinds, func(k schema.Kind) bool { return k.Name == "overtime.match" })
	c.clockField = findClock(w.Kinds, c.matchKind)
	return true
}

// onWelcome begins to play on a connection, for the first time or again. It returns false as adopt does.
func (c *Client) onWelcome(l *link, w schema.Welcome) bool {
	if l.welcomed || !c.adopt(&w) {
		return false
	}
	resumed := c.count.connects.Load() > 0 && !c.arriving
	c.arriving, c.url, c.wantKey, c.ping, c.pingAt = false, c.trying, 0, 0, 0
	c.epoch = max(c.epoch, w.Epoch)
	if c.count.connects.Load() == 0 && !w.Spectator {
		c.visits.swapTurn("")
	}
	if w.Resume != "" {
		c.resumeBy(w.Resume)
	}
	now := c.now()
	l.welcomed, l.welcomedAt, l.window.size = true, now, int(w.Window)
	c.count.connects.Add(1)
	c.spare.close()
	l.redundancy.policy.until = c.redundantUntil
	c.clock.start(int(w.Hz), w.Tick, now)
	c.ack = findAck(w.Kinds)
	c.answered(now, w.Sample)
	c.applied(w.Command)
	c.pending.seq = max(c.pending.seq, w.Sample)
	c.changeCommands(func(q *commandQueue) { q.sent = 0 })
	if c.enter(l.ws) {
		l.cut = true // nobody waits for what follows
		return true
	}
	c.resend(l)
	c.stand(l, w.Standby)
	c.visits.note(w.Match, c.url)
	l.startBeat()
	c.cfg.Handler.Welcome(c, &c.welcome, resumed)
	return true
}

// ackRow is where the fields of the player's own row of kind "overtime.ack" are; -1: absent.
type ackRow struct {
	kind                                           int
	sample, applied, merged, late, refused, number int
}

func findAck(kinds []schema.Kind) ackRow {
	a := ackRow{-1, -1, -1, -1, -1, -1, -1}
	for i, k := range kinds {
		if k.Name != "overtime.ack" {
			continue
		}
		a.kind = i
		for j, f := range k.Fields {
			switch f.Name {
			case "sample":
				a.sample = j
			case "applied":
				a.applied = j
			case "merged":
				a.merged = j
			case "late":
				a.late = j
			case "refused":
				a.refused = j
			case "command":
				a.number = j
			}
		}
	}
	return a
}

// single returns the only row of a kind in a channel, whatever its id; nil if there is none, or the kind is -1.
// It first tries the id in last, and updates that.
func (c *Client) single(ch game.Channel, kind int, last *uint32) (row []int32) {
	if kind < 0 {
		return nil
	}
	if k, values, ok := c.state.Row(ch, *last); ok && int(k) == kind {
		return values
	}
	c.state.Each(uint8(kind), func(id uint32, _ []int32) {
		if k, values, ok := c.state.Row(ch, id); ok && int(k) == kind {
			row, *last = values, id
		}
	})
	return row
}

// readAck looks up what the server has answered.
func (c *Client) readAck(now time.Duration) {
	row := c.single(game.Own(c.welcome.Player), c.ack.kind, &c.ackID)
	if row == nil {
		return
	}
	value := func(i int) uint32 {
		if i < 0 {
			return 0
		}
		return uint32(row[i])
	}
	c.count.applied.Store(uint64(value(c.ack.applied)))
	c.count.merged.Store(uint64(value(c.ack.merged)))
	c.count.late.Store(uint64(value(c.ack.late)))
	c.count.refused.Store(uint64(value(c.ack.refused)))
	c.answered(now, value(c.ack.sample))
	c.applied(value(c.ack.number))
}

// answered forgets the samples up to seq.
func (c *Client) answered(now time.Duration, seq uint32) {
	n := c.pending.answered(seq, func(at time.Duration) {
		if c.cfg.Ack != nil {
			c.cfg.Ack(now - at)
		}
	})
	c.count.answered.Add(uint64(n))
}

// applied forgets the commands up to number.
func (c *Client) applied(number uint32) {
	c.changeCommands(func(q *commandQueue) { q.applied(number) })
}
