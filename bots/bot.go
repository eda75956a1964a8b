package bots

import (
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// mind gives a player its brain once the welcome says what it plays in. It is the handler that all bots have in common.
type mind struct {
	client.Nop
	def    game.Def
	seed   uint64
	skill  int
	static func(hash string) []byte
	brain  game.Brain
	steers bool // the brain has used its controls; until then it sends no input, like a page that has none

	ahead bool            // it is to see itself as people at a browser do, ahead of the server; that costs as much as the rules
	setup game.Setup      // of the match, but for its settings
	rules *predict.Player // once the server has said these

	mapHash string // that the brain was made for
}

// Welcome makes the brain, once for each map.
func (m *mind) Welcome(_ *client.Client, w *schema.Welcome, _ bool) {
	if m.brain != nil && m.mapHash == w.MapHash {
		return
	}
	m.mapHash, m.rules = w.MapHash, nil
	s := game.BrainSetup{Seed: m.seed, Hz: int(w.Hz), Skill: m.skill}
	if w.MapHash != "" {
		s.Static = m.static(w.MapHash)
	}
	m.setup = game.Setup{Seed: 1, Round: 1, Hz: int(w.Hz), Seats: int(w.Seats), Static: s.Static}
	if m.def.Brain == nil {
		m.brain = &fidget{rand: game.NewRand(m.seed), extraAxes: m.def.ExtraAxes}
		return
	}
	m.brain = m.def.Brain(s)
}

// Frame thinks and sends.
func (m *mind) Frame(c *client.Client, _ uint32) {
	in := m.brain.Think(m.view(c), c.Player())
	if m.steers = m.steers || in != (game.Input{}); m.steers {
		c.Send(in)
	}
	if b, ok := m.brain.(game.Commander); ok {
		for _, data := range b.Commands(c.View(), c.Player()) {
			_ = c.Command(data) // refused where too many wait for an answer: the brain sees that nothing has happened
		}
	}
}

// view is what the brain looks at.
func (m *mind) view(c *client.Client) game.View {
	if settings, ok := c.Settings(); ok && m.ahead && m.rules == nil {
		m.setup.Settings = settings
		m.rules, _ = predict.New(m.def, m.setup)
		m.ahead = m.rules != nil // else the game has no See
	}
	if m.rules == nil || m.tooFarAhead(c) {
		return c.View()
	}
	return c.ViewAhead(m.rules)
}

// usualLead is how far a client's input is ahead of its newest state at most, besides the round trip and two ticks.
const usualLead = 70 * time.Millisecond

// tooFarAhead reports whether the match has fallen behind the bot's clock. Predicting across that would cost more the
// slower the match runs, and a server's own bots would keep it overloaded.
func (m *mind) tooFarAhead(c *client.Client) bool {
	ticks := int32(c.Target()-c.View().Tick()) - 2
	excess := time.Duration(ticks)*time.Second/time.Duration(m.setup.Hz) - usualLead
	return excess > 0 && excess > c.Stats().RTT
}

// fidget is the brain of bots in games that have none: controls that change now and then.
type fidget struct {
	rand *game.Rand
	in   game.Input
	hold int

	extraAxes bool
}

// Think implements game.Brain.
func (f *fidget) Think(game.View, uint32) game.Input {
	if f.hold--; f.hold < 0 {
		f.hold = f.rand.Range(5, 60)
		f.in = game.Input{Buttons: 1 << f.rand.IntN(16)}
		for i := 0; i < game.NumAxes || f.extraAxes && i < game.MaxAxes; i++ {
			*f.in.Axis(i) = int16(f.rand.Range(-32767, 32767))
		}
	}
	return f.in
}

// bot is one player of a run.
type bot struct {
	mind
	run     *run
	slot    *slot
	earlier tally
	match   *match
	url     string // of the match, when the bot was made
	client  seat
	watch   *activity     // one bot of each match looks around, the others have none
	sight   *Sight        // nil: nobody wants to know
	entered chan struct{} // in a crowd: closed at the first state frame

	// Owned by the goroutine of the client, read by others after it has ended or once settled is set.
	began   time.Time
	result  time.Time   // when the last round's result came
	number  uint32      // of the player
	unnamed uint64      // samples that were answered, but not by name
	clock   *matchClock // of the match that it is in
	err     error       // why it has ended by itself

	joined  atomic.Bool
	leaving atomic.Bool  // its stay in a crowd is over
	moved   atomic.Bool  // the bot came back as another player: the seat was lost
	ended   atomic.Bool  // by itself, before the bots were told to leave
	settled atomic.Bool  // everything that had to be answered is
	last    atomic.Int64 // when the last state frame came, as time since the run began
	due     atomic.Int64 // from when its silence is yet to be deducted from the load, likewise; 0 outside a match
}

// Welcome implements client.Handler.
func (b *bot) Welcome(c *client.Client, w *schema.Welcome, resumed bool) {
	b.mind.Welcome(c, w, resumed)
	b.sight.welcome(c, w)
	b.welcomed(w)
	if b.watch == nil && b.match.watched.CompareAndSwap(false, true) {
		b.watch = newActivity(w.Kinds)
	} else if b.watch != nil { // a transfer or a new version may have other kinds
		b.watch = &activity{kinds: newActivity(w.Kinds).kinds, sum: b.watch.sum}
	}
}

// welcomed is the part of Welcome that light bots share.
func (b *bot) welcomed(w *schema.Welcome) {
	b.run.interval.Store(int64(time.Second) * int64(max(1, w.Every)) / int64(max(1, w.Hz)))
	if b.number != 0 && b.number != w.Player {
		b.moved.Store(true)
	}
	b.number = w.Player
	last := b.clock // is left second, so that the time of a reconnect counts
	b.clock = b.run.ticks.watch(w.Match, w.Hz)
	last.unwatch(time.Now())
}

// Message implements client.Handler.
func (b *bot) Message(_ *client.Client, kind uint8, _ []byte) {
	if kind == schema.MessageResult {
		b.result = time.Now()
	}
}

// present notes that a state frame has come; the first one means that the bot has joined, after so many moves.
func (b *bot) present(moves uint64) {
	now := time.Since(b.run.start)
	b.last.Store(int64(now))
	b.run.deductSilence(b.due.Swap(int64(now+maxSilence)), now)
	if b.joined.Load() {
		return
	}
	b.joined.Store(true)
	if b.entered != nil {
		close(b.entered)
	}
	b.run.seated.add(1)
	b.run.joins.add(time.Since(b.began))
	for {
		if most := b.run.moved.Load(); moves <= most || b.run.moved.CompareAndSwap(most, moves) {
			break
		}
	}
	if !b.slot.joined.Swap(true) {
		b.run.arrived <- b
	}
}

// Frame implements client.Handler.
func (b *bot) Frame(c *client.Client, tick uint32) {
	began := time.Since(b.run.start)
	b.clock.frame(tick, b.run.start.Add(began))
	b.mind.Frame(c, tick)
	b.slot.thinking.Add(int64(time.Since(b.run.start) - began))
	b.slot.thoughts.Add(1)
	b.sight.frame(c, tick)
	end := b.run.settleBy.Load() // first: who has settled was heard of after the end
	if b.joined.Load() {
		b.present(0)
	} else {
		b.present(c.Stats().Moves)
	}
	if b.watch != nil && b.run.counting.Load() {
		b.watch.frame(c.View())
	}
	if end != 0 && !b.settled.Load() {
		if c.Unanswered(time.Since(b.run.start)-time.Duration(end)) == 0 {
			s := c.Stats()
			b.unnamed = max(s.Answered, s.Applied+s.Merged+s.Late+s.Refused) - (s.Applied + s.Merged + s.Late + s.Refused)
			b.settled.Store(true)
		}
	}
}

// away reports whether the bot had joined and has not been heard of since a time, though it still tried.
func (b *bot) away(since time.Duration) bool {
	return b.joined.Load() && !b.ended.Load() && time.Duration(b.last.Load()) < since
}
