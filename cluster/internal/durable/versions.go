package durable

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/disk"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/names"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/game/loop"
)

// unloadable is the error for an intact state that this version of the game cannot load. Another version may.
type unloadable struct{ error }

// shelve keeps a match that cannot be loaded as a sleeper that does not wake, so that starting the right version
// undoes a wrong deploy. Unless it is a world, it is lost once it would have been down for too long anyway.
func (s *Store) shelve(id string, c *contents, why unloadable) {
	s.mu.Lock()
	z := s.asleep[id]
	if z == nil {
		z = newSleeper(c.Match)
		s.addSleeperLocked(id, z)
	}
	s.forgetSeatsLocked(id, z)
	m := c.Match
	m.Protected, m.Unprotected = false, "the match cannot be loaded: "+why.Error()
	z.problem, z.summary = why, summarize(m)
	until := time.Now().Add(max(time.Until(c.alive.Add(c.maxDowntime())), maxDowntime))
	attrs := []any{"match", id, "kept_until", until.UTC().Round(time.Second)}
	if c.header.World {
		until, attrs = time.Time{}, attrs[:2]
	}
	s.restLocked(id, z, until)
	s.mu.Unlock()
	s.announce(id, c)
	s.cfg.Log.Error("match cannot be loaded: it is kept until a version of the game starts that loads it",
		append(attrs, "err", why.error)...)
}

// Discard deletes a world that does not run, or loses a match that waits for another version of its game. It reports
// whether there was one.
func (s *Store) Discard(match string) bool { return s.discard(match) || s.rows.discard(match) }

func (s *Store) discard(match string) bool {
	s.mu.Lock()
	z := s.asleep[match]
	if z == nil || z.problem == nil && !names.IsWorld(match) || z.busy != nil || s.stopped {
		s.mu.Unlock()
		return false
	}
	z.busy = make(chan struct{})
	s.mu.Unlock()
	switch c, _ := s.load(match, z.image, z.match()); {
	case c == nil:
	case z.problem != nil:
		s.giveUp(match, c, z.problem)
	default:
		s.cfg.Host.Deleted(c.Match, c.Spec, c.Key)
		s.removeEnded(match)
	}
	s.forgetSleeper(match, z)
	return true
}

// preferEarlier returns the state that an upgraded file was made from, if these games load it and did not upgrade it.
// It is what players left, whatever another version has made of it.
func preferEarlier(c *contents, games host.Games) *contents {
	def, ok := games.Loading(c.header.Game, c.header.Version)
	if c.earlier == nil || ok && def.Version == c.header.Version {
		return c
	}
	earlier, err := decode(c.earlier)
	if _, ok := games.Loading(earlier.header.Game, earlier.header.Version); err != nil || !ok {
		return c
	}
	earlier.reverted = true
	return earlier
}

// upgrade rewrites the file of a sleeping match for this version of its game, so that the next version need load only
// this one. The earlier state stays in the file for a rollback.
func (s *Store) upgrade(id string) {
	s.mu.Lock()
	z := s.asleep[id]
	if z == nil || z.busy != nil || z.problem != nil || s.stopped {
		s.mu.Unlock()
		return
	}
	z.busy = make(chan struct{})
	s.mu.Unlock()
	c, err := s.load(id, nil, z.match())
	if c == nil && err == nil {
		s.forgetSleeper(id, z)
		return
	}
	var core *loop.Core
	if err == nil {
		core, err = rebuild(s.cfg.Host.Games(), c, s.cfg.Log)
	}
	if why, ok := errors.AsType[unloadable](err); ok {
		s.shelve(id, c, why)
		return
	}
	if err == nil {
		err = s.rewrite(id, c, core)
	}
	if err != nil {
		s.cfg.Log.Error("cannot upgrade the file of a sleeping match: it keeps its version", "match", id, "err", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		c.Match.Protected, c.Match.Unprotected = true, ""
		z.summary = summarize(c.Match)
	}
	s.restLocked(id, z, c.wakeTime())
}

// rewrite replaces the file of c by one with the state of core.
func (s *Store) rewrite(id string, c *contents, core *loop.Core) error {
	file, err := c.upgraded(core)
	if err != nil {
		return err
	}
	return replaceFile(s.path(id), file)
}

// upgraded returns the file of c with the state of core, and sets c's version to that of core.
func (c *contents) upgraded(core *loop.Core) ([]byte, error) {
	earlier := appendState(nil, &c.description, &c.header, c.tick, c.state)
	header := core.Header()
	state, err := saveState(core)
	if err != nil {
		return nil, err
	}
	c.Match.Version = header.Version
	file := appendState(nil, &c.description, &header, core.Tick(), state)
	if header.Version != c.header.Version {
		file = appendRaw(file, kindEarlier, earlier)
	}
	return file, nil
}

// Checked is a stored match, as Check finds it.
type Checked struct {
	Match, Game string
	Version     uint32 // of the game that saved it; 0 if the file does not say
	Err         error  // why the games cannot continue it; nil if they can
}

// Check loads the matches in a data folder with some games. It changes nothing, so a server may be using the folder.
// Of a match that runs in a cluster only the version can be checked.
func Check(data string, games host.Games) ([]Checked, error) {
	if _, err := os.ReadDir(data); err != nil {
		return nil, err
	}
	ids, err := listMatches(data)
	var list []Checked
	for _, id := range ids {
		c, _, err := peek(matchPath(data, id))
		if errors.Is(err, os.ErrNotExist) { // it has just ended
			continue
		}
		list = append(list, check(id, c, err, games))
	}
	return list, err
}

// CheckStore is Check for the matches that have rows in a store.
func CheckStore(ctx context.Context, db *store.Store, games host.Games) (list []Checked, err error) {
	more, err := db.KeepsMatches(ctx)
	for q := (store.MatchQuery{Limit: 1000}); more && err == nil; {
		var page []store.Match
		page, err = db.ListMatches(ctx, q)
		for _, x := range page {
			row, err := db.ReadMatch(ctx, x.ID)
			if err != nil {
				return list, err
			}
			if q.After = x.ID; row != nil { // else it has just ended
				c, err := decode(row.State)
				list = append(list, check(x.ID, c, cmp.Or(err, c.damage), games))
			}
		}
		more = len(page) == q.Limit
	}
	return list, err
}

// check loads one match. err is that of reading it.
func check(id string, c *contents, err error, games host.Games) Checked {
	version := cmp.Or(c.header.Version, c.Match.Version)
	switch c = preferEarlier(c, games); {
	case err != nil:
		err = fmt.Errorf("unreadable file: %w", err)
	case c.state != nil:
		_, err = rebuild(games, c, slog.New(slog.DiscardHandler))
	case version != 0:
		_, err = gameFor(games, c.Match.Game, version)
	}
	return Checked{id, cmp.Or(c.Match.Game, c.header.Game), version, err}
}

// peek reads a match file that a server may be writing.
func peek(path string) (c *contents, file []byte, err error) {
	for _, name := range []string{path + disk.NewSuffix, path} {
		c = &contents{}
		if file, err = os.ReadFile(name); err == nil {
			c, err = decode(file)
		}
		if err == nil {
			break
		}
	}
	return c, file, err
}
