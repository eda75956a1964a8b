package durable

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"os"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/disk"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/sandbox"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	// maxDowntime is how long a real-time match may have been down and still continue, unless it keeps seats longer.
	maxDowntime = 10 * time.Minute
	// loadTime is how long a game's code may take to load a state and replay the records after it.
	loadTime = 30 * time.Second

	// A file with attemptSuffix has one byte for each attempt to resume its match that did not reach the next tick.
	attemptSuffix = ".attempts"
	maxAttempts   = 3
)

// maxDowntime returns how long a match with a state may be down.
func (c *contents) maxDowntime() time.Duration {
	return max(maxDowntime, time.Duration(c.header.SeatHold)*time.Second/time.Duration(max(1, c.header.Hz)))
}

func (s *Store) attempts(id string) int {
	info, err := os.Stat(s.path(id) + attemptSuffix)
	if err != nil {
		return 0
	}
	return int(info.Size())
}

// resume continues a match from its file, or reports it as lost. The channel is closed when the match has completed a
// tick or has ended. After an error the file stays: it is unloadable, or a later attempt may succeed.
func (s *Store) resume(id string, c *contents) (proven <-chan struct{}, err error) {
	done := make(chan struct{})
	m, tick, err := s.attempt(id, c)
	go func() { // ends within a tick
		defer close(done)
		if m == nil {
			return
		}
		defer os.Remove(s.path(id) + attemptSuffix)
		for interval := time.Second / time.Duration(c.header.Hz); m.Tick() == tick; {
			select {
			case <-m.Done():
				return
			case <-time.After(interval):
			}
		}
	}()
	return done, err
}

// attempt returns the match, if it runs, and the tick from which it continues.
func (s *Store) attempt(id string, c *contents) (m *host.Match, tick uint32, err error) {
	attempts := s.attempts(id)
	if attempts >= maxAttempts {
		why := fmt.Errorf("the server has crashed %d times right after loading it", attempts)
		if c.header.World {
			return nil, 0, unloadable{fmt.Errorf("%w: delete %s to try again", why, s.path(id)+attemptSuffix)}
		}
		s.giveUp(id, c, why)
		return nil, 0, nil
	}
	_ = os.WriteFile(s.path(id)+attemptSuffix, make([]byte, attempts+1), 0o600) // a full disk must not stop the match
	defer func() {
		if err != nil { // the process has survived it
			_ = os.Remove(s.path(id) + attemptSuffix)
		}
	}()
	core, err := rebuild(s.cfg.Host.Games(), c, s.cfg.Log)
	if err != nil {
		return nil, 0, err
	}
	def, _ := s.cfg.Host.Loading(c.header.Game, c.header.Version)
	if down := time.Since(c.alive); down > c.maxDowntime() && !core.CanSleep() && !core.Over() && !def.Unattended {
		s.lose(id, c, fmt.Sprintf("the server was down for %v", down.Round(time.Second)))
		return nil, 0, nil
	}
	cfg := loop.Config{ID: id, Epoch: max(c.Epoch, c.header.Epoch+1)}
	if err = s.prepare(&cfg, core, c); err != nil {
		return nil, 0, err
	}
	level, event := slog.LevelInfo, "match resumed"
	if c.Status == statusSleeping {
		level, event = slog.LevelDebug, "match woken"
	}
	tick = core.Tick()
	switch m, err = s.start(cfg, core, c); {
	case err == nil:
		s.cfg.Log.Log(s.life, level, event, "match", id, "epoch", m.Config().Epoch, "tick", tick)
	case !errors.Is(err, admin.ErrUnreachable) && !s.isStopped():
		err = unloadable{err}
	}
	return m, tick, err
}

// prepare completes the configuration of a stored match that is about to continue, and lets one that has slept catch up
// with the clock. The error is an unloadable.
func (s *Store) prepare(cfg *loop.Config, core *loop.Core, c *contents) error {
	cfg.Game, _ = s.cfg.Host.Loading(c.header.Game, c.header.Version)
	if cfg.Restored = true; c.Status != statusSleeping {
		cfg.Phase = float64(1+rand.IntN(32)) / 32
		return nil
	}
	ticks := math.Round(time.Since(c.Time).Seconds() * float64(c.header.Hz))
	err := sandbox.Run(loadTime, func() error {
		core.Sleep(uint32(min(max(ticks, 0), math.MaxUint32)))
		return nil
	})
	if err != nil {
		return unloadable{err}
	}
	return nil
}

// start continues a match. In a cluster other nodes may continue it from then on, so the state must be gone from the
// disk first.
func (s *Store) start(cfg loop.Config, core *loop.Core, c *contents) (*host.Match, error) {
	if s.cfg.Peers.Alone() {
		return s.cfg.Failover.Resume(cfg, core, host.Origin{Spec: c.Spec, Key: c.Key})
	}
	path, marker := s.path(cfg.ID), c.description
	file, unread := os.ReadFile(path)
	marker.Status, marker.Time, marker.Members, marker.Match.Epoch = statusMarker, time.Now(), nil, cfg.Epoch
	if replaceFile(path, appendMarker(nil, &marker)) != nil {
		if err := disk.RemoveLog(path); err != nil { // which works on a full disk
			return nil, fmt.Errorf("%w: %w", admin.ErrUnreachable, err)
		}
	}
	m, err := s.cfg.Failover.Resume(cfg, core, host.Origin{Spec: c.Spec, Key: c.Key})
	if err != nil && unread == nil { // no node has it: the file is still the only copy
		_ = replaceFile(path, file) // else the next start reports it as lost
	}
	return m, err
}

// gameFor returns the game that continues a match of a version.
func gameFor(games host.Games, name string, version uint32) (game.Def, error) {
	def, ok := games.Loading(name, version)
	if !ok {
		return def, fmt.Errorf("this server has no game %s that loads version %d; list that version in Def.Loads",
			name, version)
	}
	return def, nil
}

// rebuild loads the last state and replays the records after it. Under changed game code the replay gives another
// state, which is still closer to what players saw than the checkpoint: their commands and input apply once. If a
// record cannot be applied, the match continues from the tick before it. The error is an unloadable.
func rebuild(games host.Games, c *contents, log *slog.Logger) (*loop.Core, error) {
	def, err := gameFor(games, c.header.Game, c.header.Version)
	if err != nil {
		return nil, unloadable{err}
	}
	for records := c.records; ; {
		var core *loop.Core
		applied, diverged := -1, false
		err := sandbox.Run(loadTime, func() (err error) {
			if core, err = loop.Upgrade(def, c.header, c.state); err != nil {
				return err
			}
			for applied = 0; applied < len(records) && !core.Over(); applied++ {
				if err := core.Apply(&records[applied]); err != nil {
					return err
				}
			}
			diverged = applied > 0 && core.Hash() != records[applied-1].Hash
			return nil
		})
		switch {
		case err == nil:
			if diverged && def.Version == c.header.Version {
				log.Warn("replay diverged from the saved match: the game changed without a new Version, "+
					"or is not deterministic", "match", c.header.Match, "game", def.Name)
			}
			return core, nil
		case errors.Is(err, sandbox.ErrStuck), applied < 0, applied >= len(records):
			return nil, unloadable{err}
		}
		log.Warn("cannot replay the last ticks of a match: ticks dropped", "match", c.header.Match,
			"ticks", len(records)-applied, "err", err)
		records = records[:applied]
	}
}

// saveState returns the state of a core whose game code may panic or hang.
func saveState(core *loop.Core) ([]byte, error) {
	var state []byte
	if err := sandbox.Run(loadTime, func() error { state = core.Save(); return nil }); err != nil {
		return nil, err
	}
	return state, nil
}
