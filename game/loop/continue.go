package loop

import (
	"fmt"
	"time"

	"github.com/overtime-server/overtime/game/journal"
)

// grace is how long players of a match that goes on here may take to connect before they count as dropped.
const grace = 2 * time.Second

// recentlyOnline is how long before a match continues a player may have lost the connection, and still count as
// reconnecting. The match may have passed through another node in that time.
const recentlyOnline = 10 * time.Second

// Continue goes on with a match at the tick after core's last one: a standby's, or one loaded from a checkpoint. The core
// belongs to the match from now on. What the core's header fixes (rates, seats, settings, seed, rounds) is taken from there; cfg gives id and
// game, which must be the same, the epoch, which must not be lower, and all that belongs to this node. Players who were
// online stay so without a link for 2 s, in which they resume as if nothing had been; then they drop, which is journaled. Resume
// tokens, samples, commands and messages go on from what the core has. Config.LastTick keeps the ticks in their
// rhythm. Errors: ErrConfig, and a core that cannot be saved.
func Continue(cfg Config, core *Core, sink Sink) (*Match, error) {
	return launch(cfg, func(cfg Config) (*Match, error) { return continued(cfg, core, sink) })
}

// continued makes a match whose goroutine is not running yet.
func continued(cfg Config, core *Core, sink Sink) (m *Match, err error) {
	defer func() {
		if p := recover(); p != nil {
			m, err = nil, fmt.Errorf("game %s: panic: %v", core.def.Name, p)
		}
	}()
	core.leaveFormat5(cfg.Format)
	if cfg, err = cfg.follow(core); err != nil {
		return nil, err
	}
	core.head.Epoch = cfg.Epoch
	if cfg.Restored {
		core.renewStoredKey(cfg.Key)
	}
	if m, err = assemble(cfg, core, sink); err != nil {
		return nil, err
	}
	m.superseded = core.superseded()
	m.plan.adopt(core.tick + ticks(grace, core.head.Hz))
	m.plan.allowRollback(cfg.Restored)
	m.startDiagnostics()
	m.quietness.spare = ticks(MaxQuiet, core.head.Hz)
	m.emitted = core.tick - min(core.tick, ticks(grace, core.head.Hz))
	if cfg.Restored {
		m.plan.grace, m.quietness.spare = core.tick+ticks(restoreGrace, core.head.Hz), 0
	}
	if cfg.Restored && cfg.LastTick.IsZero() { // a disk has the events too, unlike a standby
		m.emitted = core.tick
	}
	m.visited, m.size = core.visited(), unknownSize
	m.core.PrintLog(m.cfg.Log) // of a migration
	return m, nil
}

// follow takes over what a core's header fixes.
func (c Config) follow(core *Core) (Config, error) {
	h := &core.head
	c.Hz, c.Every, c.Seats, c.Seed, c.Settings = h.Hz, h.Every, h.Seats, h.Seed, h.Settings
	if h.Pinned {
		c.Game.MinClient = core.minClient()
	}
	c.SeatHold = span(h.SeatHold, h.Hz)
	c.Rounds, c.Pause = RoundsOne, 0
	c.Format = formatOf(h)
	c.Progress, c.Name, c.World = h.HasStore(), h.Name, h.World
	if h.Pause >= 0 {
		c.Rounds, c.Pause = RoundsEndless, span(uint32(h.Pause), h.Hz)
		if h.Rounds > 0 && h.Rounds < uint32(RoundsEndless) {
			c.Rounds = Rounds(h.Rounds)
		}
	}
	c, err := c.withDefaults()
	switch {
	case err != nil:
		return c, err
	case c.ID != h.Match || c.Game.Name != h.Game || c.Game.Version != h.Version:
		return c, fmt.Errorf("%w: cannot continue match %s (%s version %d) from the state of match %s (%s version %d)",
			ErrConfig, c.ID, c.Game.Name, c.Game.Version, h.Match, h.Game, h.Version)
	case c.Epoch < h.Epoch:
		return c, fmt.Errorf("%w: epoch %d after %d", ErrConfig, c.Epoch, h.Epoch)
	}
	return c, nil
}

// span is the time that n ticks take, so that ticks(span(n)) is n.
func span(n uint32, hz int) time.Duration {
	return time.Duration(int64(n) * int64(time.Second) / int64(hz))
}

// adopt makes the seats of a core that others led until now. Who is online has no link yet and is dropped at a tick if
// they do not come. A token that was issued and not answered may be with its player: it is the next generation.
func (p *planner) adopt(until uint32) {
	p.roster, p.grace = true, until
	for _, c := range p.core.players {
		message, who := c.out.acked(), c.who
		who.Lease = p.core.saves.Lease(c.number)
		p.add(&seatOf{
			number: c.number, id: c.who.ID, who: who, away: !c.online, issued: c.generation + 1, spent: c.generation,
			command: c.command, message: message, samples: inputBuffer{recv: c.ack, ack: c.ack, given: c.last.Seq},
			saidAck: c.ack, saidMessage: message, yielded: p.core.saves.HasYielded(c.number),
			used:     message > 0 || c.ack > 0 || c.command > 0 || c.generation > 1,
			expected: c.online || p.core.tick-c.gone < ticks(recentlyOnline, p.core.head.Hz),
		})
	}
	p.adoptPasses()
	p.countReconnecting()
}

func (p *planner) countReconnecting() {
	n := int32(0)
	for _, s := range p.seats {
		if s.expected {
			n++
		}
	}
	p.reconnecting.Store(n)
}

// Reconnecting returns how many players have not arrived since Continue, of those who were connected to the match in
// the 10 s before it and still have a seat. It is 0 for a match made by Start. Any goroutine.
func (m *Match) Reconnecting() int { return int(m.plan.reconnecting.Load()) }

// expire drops who has not come within the grace.
func (p *planner) expire() {
	if p.grace == 0 || p.rec.Tick < p.grace {
		return
	}
	p.grace = 0
	for _, s := range append([]*seatOf(nil), p.seats...) { // leaving takes seats away
		if s.link == nil && !s.away {
			p.drop(s)
		}
	}
}

// Header returns how the match's journal begins: what a standby builds its Core from, before it loads a checkpoint. Its
// settings must not be changed. Any goroutine.
func (m *Match) Header() journal.Header { return m.core.head }
