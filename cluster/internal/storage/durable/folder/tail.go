package folder

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/game/loop"
)

// A world with checkpoints has no file. While it has no witness, it has a tail instead: a match file with all its
// ticks, which after a crash becomes its last checkpoint. The world's fencing token says whether that still counts, so
// a tail needs no heirs.

const (
	tailFolder    = ".tails" // hidden, so that no backup has it
	earlierSuffix = ".earlier"
)

func (s *Store) tailPath(world, suffix string) string {
	return filepath.Join(s.cfg.Data, tailFolder, world+suffix)
}

// Tail keeps the tail of a world for as long as that runs on this node. Its methods do nothing if it is nil.
type Tail struct{ keeper *keeper }

// KeepTail is Keep for a world that another store takes. It returns nil if the world gets no tail.
func (s *Store) KeepTail(cfg *loop.Config, o host.Origin) *Tail {
	standby, replicated := cfg.Replica.(failover.Replica)
	if !cfg.World || !replicated || s.cfg.Anchor == "" {
		return nil
	}
	k := s.newKeeper(cfg, o, s.tailPath(cfg.ID, matchSuffix))
	k.tail, k.described.FencingToken = true, o.FencingToken
	k.follower = newFollower(k, cfg.Game, standby)
	cfg.Replica = k.follower
	return &Tail{k}
}

// Start is called once the world runs.
func (t *Tail) Start(m *host.Match) {
	if t == nil {
		return
	}
	k, s := t.keeper, t.keeper.store
	if k.writer.Load() != nil {
		m.Limit(0)
	}
	k.mu.Lock()
	k.described.First = m.First
	k.mu.Unlock()
	k.match.Store(m)
	var before []<-chan struct{}
	s.mu.Lock()
	if last := s.tails[k.id]; last != nil {
		before = append(before, last.done)
	}
	s.tails[k.id] = k
	s.mu.Unlock()
	k.describe(m)
	go k.run(before) // Close waits for k.done
}

// Follow says whether the tail is to get every tick. Any goroutine.
func (t *Tail) Follow(on bool) {
	if t != nil {
		t.keeper.follower.wanted.Store(on)
	}
}

// finishTail removes the tail of a world that has left. Its store has the last state, or another node does.
func (k *keeper) finishTail() {
	s := k.store
	if w := k.writer.Load(); w != nil {
		w.end()
	}
	_ = k.stream.Close(false) // the file is of no use any more
	if k.stream.Progress() != (disk.Progress{}) {
		_ = disk.RemoveLog(k.path) // else the store refuses it after the next start
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tails[k.id] == k {
		delete(s.tails, k.id)
	}
}

// restoreTails finds the tails of earlier processes, and gives them names that no running world uses.
func (s *Store) restoreTails() {
	entries, _ := os.ReadDir(filepath.Join(s.cfg.Data, tailFolder)) // there rarely is one
	var worlds []string
	for _, e := range entries {
		if id, _, _ := strings.Cut(e.Name(), "."); validID(id) {
			worlds = append(worlds, id)
		}
	}
	for _, id := range slices.Compact(worlds) {
		path := s.tailPath(id, matchSuffix)
		if _, err := disk.ReadLog(path, decodes); err == nil {
			_ = os.Rename(path, s.tailPath(id, earlierSuffix)) // else the world goes back to its checkpoint
		}
		switch f, file, err := s.readTail(id); {
		case err == nil && f.Unreadable != nil:
			s.cfg.Log.Error(leftInPlace, "match", id, "err", f.Unreadable)
		case err == nil && f.Followed() && f.Anchor == s.cfg.Anchor && f.Match.ID == id:
			if f.Damage != nil {
				s.SetAside(id, file, fmt.Errorf("intact only up to tick %d: %w", f.LastTick(), f.Damage))
			}
			s.mu.Lock()
			s.earlierTails[id] = new(f.Description) // without the state
			s.mu.Unlock()
		default:
			s.RemoveTail(id)
		}
	}
}

// EarlierTails returns the descriptions of the tails that earlier processes have left, by world. Until RemoveTail, the
// node tells the others that it may yet continue those worlds.
func (s *Store) EarlierTails() map[string]*matchfile.Description {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.earlierTails)
}

// ReadTail reads the intact part of one of the EarlierTails. A power cut may have damaged its last write.
func (s *Store) ReadTail(world string) (f *matchfile.File, file []byte, err error) {
	f, file, err = s.readTail(world)
	return f, matchfile.Intact(file), err
}

func (s *Store) readTail(world string) (f *matchfile.File, file []byte, err error) {
	if file, err = os.ReadFile(s.tailPath(world, earlierSuffix)); err != nil {
		return nil, nil, err
	}
	f, err = matchfile.Decode(file)
	return f, file, err
}

// RemoveTail removes one of the EarlierTails.
func (s *Store) RemoveTail(world string) {
	_ = os.Remove(s.tailPath(world, earlierSuffix)) // else the store refuses it after the next start
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.earlierTails, world)
}
