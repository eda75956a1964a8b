package folder

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/epoch"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	// A file with attemptSuffix has one byte for each attempt to resume its match that did not reach the next tick.
	attemptSuffix = ".attempts"
	maxAttempts   = 3
)

func (s *Store) attempts(id string) int {
	info, err := os.Stat(s.path(id) + attemptSuffix)
	if err != nil {
		return 0
	}
	return int(info.Size())
}

// resume continues a match from its file, or reports it as lost. The channel is closed when the match has completed a
// tick or has ended. After an error the file stays: it is unloadable, or a later attempt may succeed.
func (s *Store) resume(id string, f *matchfile.File) (proven <-chan struct{}, err error) {
	done := make(chan struct{})
	m, tick, err := s.attempt(id, f)
	go func() { // ends within a second
		defer close(done)
		if m == nil {
			return
		}
		_, _ = m.AwaitTick(context.Background(), tick+1)
		_ = os.Remove(s.path(id) + attemptSuffix) // it may not have been written
	}()
	return done, err
}

// attempt returns the match, if it runs, and the tick from which it continues.
func (s *Store) attempt(id string, f *matchfile.File) (m *host.Match, tick uint32, err error) {
	attempts := s.attempts(id)
	def, err := f.Game(s.cfg.Host)
	if err != nil {
		return nil, 0, err
	}
	if attempts >= maxAttempts {
		why := fmt.Errorf("the server has crashed %d times right after loading it", attempts)
		if f.Header.World {
			why = fmt.Errorf("%w: delete %s to try again", why, s.path(id)+attemptSuffix)
			return nil, 0, matchfile.Unloadable{Cause: why}
		}
		s.giveUp(id, f, why)
		return nil, 0, nil
	}
	_ = os.WriteFile(s.path(id)+attemptSuffix, make([]byte, attempts+1), 0o600) // a full disk must not stop the match
	defer func() {
		if err != nil { // the process has survived it
			_ = os.Remove(s.path(id) + attemptSuffix)
			s.noteHang(id, f, def, err)
		}
	}()
	cfg := loop.Config{ID: id, Epoch: max(f.Epoch, epoch.After(f.Header.Epoch))}
	core, err := f.Continue(&cfg, s.cfg.Host, s.cfg.Log)
	if err != nil {
		return nil, 0, err
	}
	down := time.Since(f.Alive)
	expired := down > f.MaxDowntime() && !core.CanSleep() && !core.Over() && !core.Closing() && !def.Unattended
	tooLong := fmt.Sprintf("the server was down for %v", down.Round(time.Second))
	owes := f.Crashed() && s.cfg.Host.Progress() // a match that has left has stored its writes
	if expired && !owes {
		s.lose(id, f, tooLong)
		return nil, 0, nil
	}
	s.reportAltered(id, f, core)
	if def.Version != f.Header.Version {
		s.cfg.RememberVersion(s.life, s, f) // a full disk must not stop the match
	}
	level, event := slog.LevelInfo, "match resumed"
	if f.Status == matchfile.Sleeping {
		level, event = slog.LevelDebug, "match woken"
	}
	tick = core.Tick()
	m, err = s.start(cfg, core, f)
	switch {
	case err == nil && expired:
		m.EndAsLost(tooLong)
	case err == nil:
		s.cfg.Log.Log(s.life, level, event, "match", id, "epoch", m.Config().Epoch, "tick", tick)
	case !errors.Is(err, vocab.ErrUnreachable) && !s.isStopped():
		err = matchfile.Unloadable{Cause: err}
	}
	return m, tick, err
}

// noteHang keeps the next process from loading a match again, if err says that the game has hung on it.
func (s *Store) noteHang(id string, f *matchfile.File, def game.Def, err error) {
	file, unread := os.ReadFile(s.path(id))
	if file = f.AppendHang(file, def, err); file != nil && unread == nil {
		_ = disk.ReplaceBytes(s.path(id), file) // else it tries once more
	}
}

// reportAltered says if a match does not continue from the state that its players saw.
func (s *Store) reportAltered(id string, f *matchfile.File, core *loop.Core) {
	switch was, is := f.Header.Version, core.Header().Version; {
	case !f.Alters(core):
	case was == is: // Rebuild has logged it
		s.cfg.Host.NoteDivergence(f.Header.Game, id,
			errors.New("its last ticks had another result after a crash; has the game changed without a new Version?"))
	default:
		s.cfg.Host.ReportAltered(f.Header.Game, id, was, is)
	}
}

// start continues a match. In a cluster other nodes may continue it from then on, so the state must be gone from the
// disk first.
func (s *Store) start(cfg loop.Config, core *loop.Core, f *matchfile.File) (*host.Match, error) {
	if s.cfg.Peers.Alone() {
		return s.cfg.Failover.Resume(cfg, core, host.Origin{Spec: f.Spec, Key: f.Key})
	}
	path, marker := s.path(cfg.ID), f.Description
	file, unread := os.ReadFile(path)
	marker.Status, marker.Time, marker.Members, marker.Match.Epoch = matchfile.Marker, time.Now(), nil, cfg.Epoch
	marker.Anchor, marker.Heirs = "", nil
	if disk.ReplaceBytes(path, matchfile.AppendMarker(nil, &marker)) != nil {
		if err := disk.RemoveLog(path); err != nil { // which works on a full disk
			return nil, fmt.Errorf("%w: %w", vocab.ErrUnreachable, err)
		}
	}
	m, err := s.cfg.Failover.Resume(cfg, core, host.Origin{Spec: f.Spec, Key: f.Key})
	if err != nil && unread == nil { // no node has it: the file is still the only copy
		_ = disk.ReplaceBytes(path, file) // else the next start reports it as lost
	}
	return m, err
}
