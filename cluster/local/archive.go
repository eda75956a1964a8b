package local

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// The names of entries; see the package's comment.
const (
	matchEntry    = "match"
	rollbackEntry = "rollback"
	botsEntry     = "bots"
	savePrefix    = "save/"
	keptPrefix    = "kept/"
)

// storedSave is a player's entry.
type storedSave struct {
	Version uint32 `json:"version"` // of the game that has written it
	Data    []byte `json:"data"`
}

// archive stores a match with its players' saves, as its loop.Replica. It does so every second, and up to ten times as
// often after commands, joins, leaves and changes of saves.
type archive struct {
	def   game.Def
	store func(changes map[string][]byte)
	log   *slog.Logger

	// owned by the match's goroutine
	head   journal.Header
	paused bool
	urgent bool   // a player relies on a tick that is not stored
	due    bool   // the next checkpoint is stored
	last   uint32 // tick of the last one that was

	mu      sync.Mutex // guards the following
	match   *loop.Match
	visited bool              // a person has had a seat; until then, there is nothing to continue
	entries map[string][]byte // as they are with changes
	changes map[string][]byte // that wait for the next state
}

func newArchive(cfg *Config) *archive {
	a := &archive{def: cfg.Game, store: cfg.Store, log: cfg.Log, urgent: true}
	a.entries, a.changes = map[string][]byte{}, map[string][]byte{}
	maps.Copy(a.entries, cfg.Stored)
	return a
}

// begin starts to store a match, and returns how many bots it has. With keep, the stored one is set aside.
func (a *archive) begin(m *loop.Match, continued, keep bool, bots *int) (count int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if keep {
		a.setAside()
	}
	if bots != nil {
		count = *bots
	} else if continued {
		count, _ = strconv.Atoi(string(a.entries[botsEntry])) // or none
	}
	a.set(botsEntry, []byte(strconv.Itoa(count)))
	a.match, a.visited = m, continued || a.def.Unattended
	a.takeSaves(m.Info()) // of a migration
	return count
}

func (a *archive) set(name string, value []byte) { a.entries[name], a.changes[name] = value, value }

func (a *archive) setAside() {
	if stored := a.entries[matchEntry]; stored != nil {
		a.set(fmt.Sprint(keptPrefix, time.Now().UnixMilli()), stored)
		a.set(matchEntry, nil)
	}
}

func (a *archive) running() *loop.Match {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.match
}

// State implements loop.StateReplica. It asks for a checkpoint and an Info, and gets both for this very tick.
func (a *archive) State(c *loop.Core, rec *journal.Record) {
	m := a.running()
	if rec == nil || m == nil {
		return
	}
	a.head = c.Header()
	confirms := c.Confirms(rec) || c.Paused() != a.paused || changesRoster(rec)
	a.paused, a.urgent = c.Paused(), a.urgent || confirms
	since := int(c.Tick() - a.last)
	a.due = a.urgent && 10*since >= a.head.Hz || !a.paused && since >= a.head.Hz
	if a.due || confirms { // a player who returns needs their newest save
		m.Refresh(c.Tick())
		m.Snapshot()
	}
}

func changesRoster(rec *journal.Record) bool {
	return slices.ContainsFunc(rec.Events, func(e journal.Event) bool {
		return e.Kind == game.EventJoin || e.Kind == game.EventLeave || e.Kind == game.EventRename
	})
}

// Record implements loop.Replica.
func (*archive) Record(*journal.Record) {}

// Checkpoint implements loop.Replica.
func (a *archive) Checkpoint(tick uint32, state []byte) { a.CheckpointState(tick, loop.StateOf(state)) }

// CheckpointState implements loop.LazyReplica.
func (a *archive) CheckpointState(tick uint32, state *loop.State) {
	m := a.running()
	if m == nil {
		return
	}
	i := m.Info()
	a.mu.Lock()
	a.takeSaves(i)
	a.visited = a.visited || len(people(i)) > 0
	a.mu.Unlock()
	if !i.Pending.Empty() { // no later state is stored without them; standings are dropped
		_ = m.Stored(i.Tick) // or else after the next checkpoint
	}
	if a.due {
		a.due, a.urgent = false, false
		a.last = tick
		a.write(a.head, tick, state.Bytes())
	}
}

// finish stores the end of a match that is done. One that has failed would fail again, so it is set aside.
func (a *archive) finish() {
	m := a.running()
	i := m.Info()
	a.mu.Lock()
	a.takeSaves(i)
	if i.Outcome == loop.OverFailed {
		a.setAside()
	}
	a.set(matchEntry, nil)
	a.mu.Unlock()
	if i.Outcome == loop.OverShutdown {
		c := m.Core()
		a.write(c.Header(), c.Tick(), c.Save())
	} else {
		a.flush()
	}
}

func (a *archive) write(head journal.Header, tick uint32, state []byte) {
	var file bytes.Buffer
	w, err := journal.NewWriter(&file, head)
	if err == nil {
		err = w.WriteCheckpoint(tick, state)
	}
	if err != nil {
		a.log.Error("cannot store the local match", "tick", tick, "err", err)
		return
	}
	a.mu.Lock()
	if a.visited {
		a.set(matchEntry, file.Bytes())
		a.set(rollbackEntry, fmt.Append(nil, a.def.OldestRollback()))
	} else {
		a.set(matchEntry, nil)
	}
	a.mu.Unlock()
	a.flush()
}

func (a *archive) flush() {
	a.mu.Lock()
	changes := a.changes
	a.changes = map[string][]byte{}
	a.mu.Unlock()
	a.store(changes)
}

func decodeMatch(def game.Def, entries map[string][]byte) (core *loop.Core, err error) {
	defer func() {
		if p := recover(); p != nil {
			core, err = nil, fmt.Errorf("game %s: panic while loading the match: %v", def.Name, p)
		}
	}()
	r, err := journal.NewReader(bytes.NewReader(entries[matchEntry]))
	if err != nil {
		return nil, err
	}
	checkpoint, err := r.Next()
	if err != nil {
		return nil, err
	}
	oldest, _ := strconv.ParseUint(string(entries[rollbackEntry]), 10, 32) // or no version may take it back
	if later := r.Header().Version; def.Reversible && oldest != 0 && uint32(oldest) <= def.Version && def.Version < later {
		def.Loads = []uint32{later}
	}
	return loop.UpgradeAt(def, r.Header(), checkpoint.State, time.Now())
}

// takeSaves turns the marks of journal.MarkSave into versions, as a node's store does.
func (a *archive) takeSaves(i *loop.Info) {
	for _, s := range i.Pending.Saves {
		data, later := journal.SplitSave(s.Data)
		stored := storedSave{max(a.def.Version, later), []byte(data)}
		if journal.IsEarlier(s.Data) && stored.Version > 0 {
			stored.Version--
		}
		entry, _ := json.Marshal(stored) // a number and bytes
		a.set(savePrefix+s.ID, entry)
	}
}

// save returns a player's save as a match holds it. The error is for that player, who must not enter.
func (a *archive) save(id string, limit int) (string, error) {
	a.mu.Lock()
	entry := a.entries[savePrefix+id]
	a.mu.Unlock()
	var stored storedSave
	switch {
	case entry == nil:
		return "", nil
	case json.Unmarshal(entry, &stored) != nil || stored.Data == nil || len(stored.Data) > limit:
		return "", errors.New("this version of the game cannot read your save, which is kept")
	case stored.Version > a.def.Version:
		return journal.MarkSave(string(stored.Data), stored.Version), nil
	case stored.Version < a.def.Version && a.def.TypeInfo != "":
		return journal.MarkEarlier(journal.MarkSave(string(stored.Data), 0)), nil
	}
	return journal.MarkSave(string(stored.Data), 0), nil
}
