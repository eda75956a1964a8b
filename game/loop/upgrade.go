package loop

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/running"
	"github.com/overtime-server/overtime/game/journal"
)

// Upgrade builds a match from a state that this or another version of its game has saved. head is the header under that
// version. The core's header names def's version, and so does the journal that follows: nothing that the other version
// has journaled leads to the same hashes. If the version changes, a world gets def's seats, tick rate and, if def has
// one, its seat hold; then a game.Migrator runs.
//
// Errors: the definition is of another game, its Loads does not name the version, Load refuses the state, or the
// migration does what it must not. A panic of the game is not recovered.
func Upgrade(def game.Def, head journal.Header, state []byte) (*Core, error) {
	return loadSaved(def, head, state, anyProgram, func(*Core) {})
}

// Adopt is Upgrade for the state of a match that is running, or was until its node failed. The core is the same. But
// under the same version, game.Def.Blank may stand in for New, which the match has already been through.
func Adopt(def game.Def, head journal.Header, state []byte) (*Core, error) {
	if head.Version != def.Version {
		return Upgrade(def, head, state)
	}
	return loadSaved(def, head, state, runningMatch, func(*Core) {})
}

// loadSaved calls catchUp with a core that has the state and still the saved header.
func loadSaved(def game.Def, saved journal.Header, state []byte, from source, catchUp func(*Core)) (*Core, error) {
	if def.Name != saved.Game || !def.CanLoad(saved.Version) {
		return nil, fmt.Errorf("the match runs game %s version %d, which game %s version %d cannot load",
			saved.Game, saved.Version, def.Name, def.Version)
	}
	head := headerUnder(def.WithDefaults(), saved)
	c, err := emptyCore(def, head)
	if err != nil {
		return nil, err
	}
	head.Static = c.head.Static // the copy that matches share
	if saved.Version != def.Version {
		c.savedBy = saved.Version
	}
	c.head.Format = saved.Format
	err = c.load(state, nil, from)
	c.savedBy = 0 // what follows is saved by def
	if err != nil {
		return c, err
	}
	if saved.World && saved.Version != def.Version {
		c.earlier = earlier{saved, c.tick, slices.Clone(state)}
	}
	c.head = saved
	catchUp(c)
	now := c.now()
	c.head = head
	if saved.Version == def.Version {
		return c, nil
	}
	c.setTime(now) // the tick rate may have changed
	c.convertTicks(saved.Hz)
	return c, c.migrate(game.Migration{From: saved.Version, To: def.Version, Hz: saved.Hz})
}

// headerUnder returns the header with which a match continues under a definition.
func headerUnder(def game.Def, h journal.Header) journal.Header {
	if h.World && h.Version != def.Version {
		h.SeatHold = game.ConvertTicks(h.SeatHold, h.Hz, def.Hz)
		if def.SeatHold > 0 {
			h.SeatHold = uint32(def.SeatHold * def.Hz)
		}
		if h.Pause > 0 {
			h.Pause = int32(game.ConvertTicks(uint32(h.Pause), h.Hz, def.Hz))
		}
		h.Seats, h.Hz, h.Every = def.Seats, def.Hz, min(def.Every, def.Hz)
	}
	if behavior.OptionalFeatures.In(h.Format) { // else it waits for Raise
		h.Format = max(h.Format, neededFormat(&def))
	}
	h.Version = def.Version
	return h
}

// convertTicks keeps the core's deadlines at the same number of seconds from now, after a change of the tick rate.
func (c *Core) convertTicks(oldHz int) {
	if oldHz == c.head.Hz {
		return
	}
	past := func(tick *uint32) { // 0 means never
		if *tick != 0 {
			*tick = max(1, c.tick-min(c.tick, game.ConvertTicks(c.tick-*tick, oldHz, c.head.Hz)))
		}
	}
	for _, p := range c.players {
		past(&p.gone)
		past(&p.out.overSince)
	}
	for _, p := range c.parts() {
		p.ConvertTicks(c.tick, oldHz, c.head.Hz)
	}
	if c.until > c.tick {
		c.until = c.tick + game.ConvertTicks(c.until-c.tick, oldHz, c.head.Hz)
	}
	c.savedFor = 0
}

// migrate runs a game.Migrator. Its log lines are printed if the match continues from this core.
func (c *Core) migrate(m game.Migration) error {
	w, ok := hosting.Find[game.Migrator](c.world)
	if !ok {
		return nil
	}
	c.cur.seats = c.Players()
	c.cur.step = game.Tick{N: c.tick, Rand: &c.rand, Players: c.cur.seats, Host: host{c}}
	if c.def.Clock {
		c.cur.step.Clock = game.Clock{Tick: c.tick, Time: c.estimateNow(), Hz: c.head.Hz}
	}
	stopped := c.stopped
	c.log.on = true
	c.cur.reseeds, c.causes.Merges = migrationDraws, c.head.MergedSaves
	c.cur.topics.migrates = true
	c.seedStep()
	w.Migrate(&c.cur.step, m)
	c.cur.step = game.Tick{}
	c.log.on, c.savedFor = false, 0
	if c.cur.ended || c.stopped != stopped || len(c.cur.removed) > 0 {
		return fmt.Errorf("game %s: a migration must not end the round or kick a player; start a timer for that",
			c.def.Name)
	}
	return nil
}

// Raise changes the match to a later format with an outbox, and with the size of saves that the game has now. It
// reports whether it did. It does nothing for a format before journal.Format5, in which the choice of format also meant
// a choice of features. The saved state and its hash change, so the journal that follows must begin with a checkpoint.
// Call it before Continue with Config.Dispatch, with a format that every node knows.
//
// A later format needs some more bytes, so a state that is nearly full keeps its own if the game can do with that.
func (c *Core) Raise(f journal.Format) bool {
	const room = 1 << 20 // bytes
	if c.head.Format < f && c.has(behavior.OptionalFeatures) && c.State().Len() > journal.MaxState-room {
		f = c.head.Format
	}
	f = max(f, neededFormat(&c.def))
	large := c.head.LargeSaves || c.def.LargeSaves && c.head.HasStore()
	small, merged := sharingOf(&c.def, max(f, c.head.Format))
	unchanged := c.head.Format >= f && c.head.Outbox && c.head.LargeSaves == large &&
		c.head.SmallSaves == small && c.head.MergedSaves == merged
	if !behavior.OptionalFeatures.In(f) || f > journal.Latest() || unchanged {
		return false
	}
	if c.head.Format < f {
		c.head.Format, c.head.Store = f, c.head.HasStore()
		c.startPast()
		c.adoptFormat()
	}
	c.head.Outbox, c.head.LargeSaves, c.savedFor = true, large, 0
	c.head.SmallSaves, c.head.MergedSaves = small, merged
	return true
}

// adoptFormat converts what is not kept alike in all formats, after the match's has changed.
func (c *Core) adoptFormat() {
	for _, p := range c.parts() {
		p.AdoptFormat(c.head.Format)
	}
	if w, ok := running.Of(c.world); ok {
		w.UseFormat(c.head.Format)
	}
}
