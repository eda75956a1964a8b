package matchfile

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/blockfile"
	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	// LoadTime is how long a game's code may take to load a state and replay the records after it.
	LoadTime = sandbox.LoadTime
	// MinDowntime is how long any match may have been down and still continue.
	MinDowntime = 10 * time.Minute
)

// Games are the games of a program.
type Games interface {
	// Loading returns the definition that takes over a match; see host.Games.Loading.
	Loading(name string, version, rollback uint32, spec vocab.MatchSpec) (game.Def, bool)
}

// timeFor returns the time for a game with a clock. Games of a node know the cluster's.
func timeFor(def game.Def, games Games) time.Time {
	if node, ok := games.(interface{ Now() time.Time }); ok && def.Clock {
		return node.Now()
	}
	return time.Now()
}

// Unloadable is the error for an intact state that this program cannot load. Another version of it may.
type Unloadable struct{ Cause error }

func (e Unloadable) Error() string { return e.Cause.Error() }

var discard = slog.New(slog.DiscardHandler)

// MaxDowntime returns how long a real-time match may have been down and still continue.
func (f *File) MaxDowntime() time.Duration {
	return max(MinDowntime, time.Duration(f.Header.SeatHold)*time.Second/time.Duration(max(1, f.Header.Hz)))
}

// Saver returns the name and the version of the game that saved the match. The version is 0 if the file does not say.
func (f *File) Saver() (name string, version uint32) {
	return cmp.Or(f.Header.Game, f.Match.Game), cmp.Or(f.Header.Version, f.Match.Version)
}

// Game returns the game that continues the match. It runs no game logic. The error is an Unloadable.
func (f *File) Game(games Games) (game.Def, error) {
	if f.Unreadable != nil {
		return game.Def{}, Unloadable{f.Unreadable}
	}
	name, version := f.Saver()
	def, ok := games.Loading(name, version, f.Match.Rollback, f.Spec)
	switch {
	case ok:
		return def, f.refusal(def)
	case def.Name != "" && def.Version < version:
		return def, Unloadable{fmt.Errorf("version %d of game %s does not let version %d take its matches back; "+
			"start it again, or list it in Def.Loads", version, name, def.Version)}
	}
	return def, Unloadable{fmt.Errorf(
		"this server has no game %s that loads version %d; list that version in Def.Loads", name, version)}
}

// For returns the state from which some games continue: f, or the one that f was made from by Upgrade, if the games
// are of an earlier version or load only that one. A later version gets f, because it may lack the migrations of f's.
func (f *File) For(games Games) *File {
	def, err := f.Game(games)
	if f.earlier == nil || err == nil && def.Version >= f.Header.Version {
		return f
	}
	earlier, err := Decode(f.earlier)
	if err == nil {
		_, err = earlier.Game(games)
	}
	if err != nil {
		return f
	}
	earlier.Reverted = true
	return earlier
}

// Rebuild loads the last state, lets a sleeping match catch up with the clock, migrates it, and replays the records
// after it. Under changed game logic the replay gives another state, which is still closer to what players saw than the
// snapshot: their commands and input apply once. If a record cannot be applied, the match continues from the tick
// before it. log may be nil. The error is an Unloadable.
func (f *File) Rebuild(games Games, log *slog.Logger) (*loop.Core, error) {
	def, err := f.Game(games)
	if err != nil {
		return nil, err
	}
	log = cmp.Or(log, discard)
	for records := f.Records; ; {
		var core *loop.Core
		applied, diverged := -1, false
		err := f.contain(games, func() (err error) {
			if core, err = f.load(def, timeFor(def, games)); err != nil {
				return err
			}
			if def.Version != f.Header.Version {
				records = f.afterMigration(core, records)
			}
			for applied = 0; applied < len(records) && !core.Over(); applied++ {
				if err := core.Apply(&records[applied]); err != nil {
					return err
				}
			}
			diverged = applied > 0 && !core.HasHash(records[applied-1].Hash)
			return nil
		})
		switch {
		case err == nil:
			if diverged && def.Version == f.Header.Version {
				log.Warn("replay diverged from the saved match: the game changed without a new Version, "+
					"or is not deterministic", "match", f.Header.Match, "game", def.Name)
			}
			return core, nil
		case errors.Is(err, sandbox.ErrStuck), applied < 0, applied >= len(records):
			return nil, Unloadable{err}
		}
		log.Warn("cannot replay the last ticks of a match: ticks dropped", "match", f.Header.Match,
			"ticks", len(records)-applied, "err", err)
		records = records[:applied]
	}
}

// contain runs the game's code for the file's state. The Games of a node report a hang, and count its core.
func (f *File) contain(games Games, load func() error) error {
	type node interface {
		Watches(game string) bool
		Load(match, game, in string, f func() error) error
	}
	if n, ok := games.(node); ok && n.Watches(f.Header.Game) {
		return n.Load(f.Header.Match, f.Header.Game, fmt.Sprint("load of tick ", f.Tick), load)
	}
	return sandbox.Run(LoadTime, load)
}

// Alters reports whether the core that Rebuild has returned lacks the state to which the Records once led. Another
// version counts only if they are Confirmed: it is free to continue other ticks in its own way.
func (f *File) Alters(core *loop.Core) bool {
	if len(f.Records) == 0 || core.Header().Version != f.Header.Version && !f.Confirmed {
		return false
	}
	return core.Tick() != f.LastTick() || !core.HasHash(f.Records[len(f.Records)-1].Hash) // which Rebuild has computed
}

func (f *File) load(def game.Def, now time.Time) (*loop.Core, error) {
	if f.Status == Sleeping {
		return loop.Wake(def, f.Header, f.State, time.Since(f.Time), now)
	}
	return loop.UpgradeAt(def, f.Header, f.State, now)
}

// afterMigration returns records without the node's responses to saves, events and calls, as far as the core could take
// them for responses to those of its migration. The node gives them again. Later saves in joins are marked.
func (f *File) afterMigration(core *loop.Core, records []journal.Record) []journal.Record {
	firstCall := uint32(math.MaxUint32)
	for _, call := range core.Calls() {
		if call.Tick == core.Tick() {
			firstCall = min(firstCall, call.Number)
		}
	}
	records = slices.Clone(records)
	for i := range records {
		records[i].Events = slices.DeleteFunc(slices.Clone(records[i].Events), func(e journal.Event) bool {
			return e.Kind == journal.EventStored || e.Kind == journal.EventSpooled ||
				e.Kind == journal.EventAnswer && e.Number >= firstCall
		})
		for k := range records[i].Events {
			if e := &records[i].Events[k]; e.Join.Save != "" {
				save := string(e.Marks.Attach([]byte(e.Join.Save)))
				e.Join.Save = journal.RemarkSave(save, f.Header.Version, core.Header().Version)
				e.Marks = journal.Marks{}
			}
		}
	}
	return records
}

// Continue is Rebuild for a match that is about to continue, and completes its configuration.
func (f *File) Continue(cfg *loop.Config, games Games, log *slog.Logger) (*loop.Core, error) {
	core, err := f.Rebuild(games, log)
	if err != nil {
		return nil, err
	}
	cfg.Game, _ = games.Loading(f.Header.Game, core.Header().Version, 0, vocab.MatchSpec{}) // as it is
	cfg.Restored = true
	if f.Status != Sleeping {
		cfg.Phase = float64(1+rand.IntN(32)) / 32
	}
	return core, nil
}

// Upgrade returns the file of a sleeping match as the games' version saves it after its migrations, so that the next
// version need load only that one. The earlier state stays in the file for a rollback. It updates f.Description, whose
// deadline the new version may have changed, and prints the migrations' log lines. The error is an Unloadable.
func (f *File) Upgrade(games Games, log *slog.Logger) ([]byte, error) {
	var cfg loop.Config
	core, err := f.Continue(&cfg, games, nil)
	if err != nil {
		return nil, err
	}
	var until uint32
	now := timeFor(cfg.Game, games)
	state, err := sandboxed(func() []byte { until = core.IdleUntilAt(now); return core.Save() })
	if err != nil {
		return nil, Unloadable{err}
	}
	core.PrintLog(log)
	earlier := AppendState(nil, &f.Description, &f.Header, f.Tick, f.State)
	header, m := core.Header(), &f.Match
	m.Version, m.Rollback, m.Seats, m.TickHz = header.Version, cfg.Game.OldestRollback(), header.Seats, header.Hz
	if f.Status == Sleeping {
		f.Time, m.Tick = time.Now(), core.Tick()
	}
	if f.Status == Sleeping && core.CanSleep() {
		f.Wake = Deadline(f.Time, core.Tick(), until, header.Hz)
	}
	file := AppendState(nil, &f.Description, &header, core.Tick(), state)
	if header.Version != f.Header.Version {
		file = blockfile.Append(file, kindEarlier, earlier)
	}
	return file, nil
}

// Deadline returns when a match must wake that sleeps from now on, after a tick. until is its loop.Core.IdleUntil. The
// time is zero if it need not wake.
func Deadline(now time.Time, tick, until uint32, hz int) time.Time {
	if until == math.MaxUint32 {
		return time.Time{}
	}
	return now.Add(time.Duration(max(until, tick)-tick) * time.Second / time.Duration(hz))
}

// Check returns why some games cannot continue the match, as an Unloadable, or nil. Of a marker it checks the version.
func (f *File) Check(games Games) (err error) {
	if _, version := f.Saver(); f.HasState() {
		_, err = f.Rebuild(games, nil)
	} else if version != 0 {
		_, err = f.Game(games)
	}
	return err
}

// GameState returns the game's part of the state, as game.Match.Save writes it. If the games have another version, or
// cannot load the match, that is the StoredState; the error says why they cannot.
func (f *File) GameState(games Games) ([]byte, error) {
	def, _ := f.Game(games)
	core, err := f.Rebuild(games, nil)
	if err != nil || def.Version != f.Header.Version {
		return f.StoredState(def), err
	}
	return sandboxed(func() (state []byte) {
		core.Look(func(_ uint32, m game.Match) { state = m.Save(nil) })
		return state
	})
}

// StoredState returns the game's part of the last snapshot, without running the game's code. def is any version of the
// game. It returns nil if the snapshot cannot be read.
func (f *File) StoredState(def game.Def) []byte {
	var raw rawState
	def.Version, def.Loads, def.MinRollback, def.Static = f.Header.Version, nil, 0, nil
	def.New = func(game.Setup) (game.Match, error) { return &raw, nil }
	_, _ = loop.Upgrade(def, f.Header, f.State)
	return raw
}

type rawState []byte

func (*rawState) Step(*game.Tick)        {}
func (*rawState) Rows(*game.Rows)        {}
func (s *rawState) Save(b []byte) []byte { return append(b, *s...) }
func (s *rawState) Load(b []byte) error  { *s = b; return nil }

// Save returns the state of a core whose game logic may panic or hang.
func Save(core *loop.Core) ([]byte, error) { return sandboxed(core.Save) }

func sandboxed(save func() []byte) ([]byte, error) {
	var state []byte
	if err := sandbox.Run(LoadTime, func() error { state = save(); return nil }); err != nil {
		return nil, err
	}
	return state, nil
}
