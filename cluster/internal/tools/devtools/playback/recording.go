package playback

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/overtime-server/overtime/cluster/internal/tools/devtools/replay"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	snapEvery = 60        // ticks between two states that are kept, at first
	snapBytes = 256 << 20 // of them all: beyond, every other one is forgotten
)

// recording is a recording in memory.
type recording struct {
	// static after read
	def         game.Def
	head        journal.Header // as the rules of today want it
	recorded    uint32         // version of the rules that played it
	first, last uint32         // ticks whose states can be shown
	blocks      []byte         // records one after another, as journal.AppendRecord writes them
	at          []int          // where the record of tick first+1+i begins
	people      []game.Player  // who has ever been in it, ascending by number
	ended       string         // how the file ends

	mu          sync.Mutex // guards the following
	states      []state    // ascending by tick; the first is that of first
	bytes, step int        // of the states that are not recorded, and the ticks between two
	differences []difference
	checked     uint32 // last tick that was compared
}

// state is what the match was after a tick.
type state struct {
	tick     uint32
	saved    []byte
	recorded bool // else today's rules made it
}

// difference says what today's rules do otherwise.
type difference struct {
	Tick uint32 `json:"tick"`
	Text string `json:"text"`
}

// read reads a recording of any version of the rules of one of the games. One that is torn or damaged is read as far as it goes.
func read(file io.Reader, games []game.Def) (*recording, error) {
	r, err := journal.NewReader(file)
	if err != nil {
		return nil, err
	}
	t := &recording{head: r.Header(), step: snapEvery}
	i := slices.IndexFunc(games, func(g game.Def) bool { return g.Name == t.head.Game })
	if i < 0 {
		return nil, fmt.Errorf("the recording is of game %s, which this program does not have", t.head.Game)
	}
	t.def = games[i].WithDefaults()
	t.recorded, t.head.Version = t.head.Version, t.def.Version
	for err == nil {
		var e journal.Entry
		if e, err = r.Next(); err == nil {
			t.add(&e)
		}
	}
	if !errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		t.ended = err.Error()
	}
	if len(t.at) == 0 {
		return nil, fmt.Errorf("the recording has no ticks: %s", t.ended)
	}
	return t, t.begin()
}

func (t *recording) add(e *journal.Entry) {
	switch e.Kind {
	case journal.KindRecord:
		if len(t.at) == 0 {
			t.first = e.Tick - 1
		}
		t.last = e.Tick
		t.at = append(t.at, len(t.blocks))
		t.blocks = journal.AppendRecord(t.blocks, e.Record)
		for i := range e.Record.Events {
			if x := &e.Record.Events[i]; x.Kind == game.EventJoin {
				t.meet(game.Player{Number: x.Player, Name: x.Join.Name, Team: x.Join.Team, Bot: x.Join.Bot, Spectator: x.Join.Spectator})
			}
		}
	case journal.KindCheckpoint:
		t.states = append(t.states, state{e.Tick, bytes.Clone(e.State), true})
	case journal.KindEnd:
		t.ended = e.Reason
	}
}

// meet notes who is in the match.
func (t *recording) meet(p game.Player) {
	i, known := slices.BinarySearchFunc(t.people, p.Number, func(x game.Player, n uint32) int { return cmp.Compare(x.Number, n) })
	if !known {
		t.people = slices.Insert(t.people, i, p)
	}
}

// begin makes sure that there is a state to begin with, and notes who was there before.
func (t *recording) begin() error {
	r := newCursor(t)
	if t.states == nil || t.states[0].tick != t.first { // the match began here
		if err := r.make(); err != nil {
			return err
		}
		if r.core.Tick() != t.first {
			return fmt.Errorf("the recording starts at tick %d without a checkpoint", t.first+1)
		}
		t.states = slices.Insert(t.states, 0, state{t.first, bytes.Clone(r.core.Save()), false})
	}
	if err := r.seek(t.first); err != nil {
		return err
	}
	for _, p := range r.core.Players() {
		t.meet(p)
	}
	return nil
}

// record reads the record of a tick.
func (t *recording) record(tick uint32, into *journal.Record) error {
	i := int(tick - t.first - 1)
	end := len(t.blocks)
	if i+1 < len(t.at) {
		end = t.at[i+1]
	}
	return journal.DecodeRecord(t.blocks[t.at[i]:end], into)
}

// before returns the states from which a tick can be reached, the nearest last. Any goroutine.
func (t *recording) before(tick uint32) []state {
	t.mu.Lock()
	defer t.mu.Unlock()
	i, found := t.find(tick)
	if found {
		i++
	}
	return slices.Clone(t.states[max(0, i-4):i])
}

// recordedState returns the state that was recorded after a tick, or nil. Any goroutine.
func (t *recording) recordedState(tick uint32) []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	if i, found := t.find(tick); found && t.states[i].recorded {
		return t.states[i].saved
	}
	return nil
}

func (t *recording) find(tick uint32) (int, bool) {
	return slices.BinarySearchFunc(t.states, tick, func(s state, n uint32) int { return cmp.Compare(s.tick, n) })
}

// check plays the whole recording again, notes what differs, and keeps states on the way. file is the recording from its beginning.
func (t *recording) check(ctx context.Context, file io.Reader) {
	def := t.def
	def = def.WithBuild(t.recorded)
	_, err := replay.Watch(ctx, file, []game.Def{def}, replay.Hooks{
		After: t.keep,
		Differ: func(tick uint32, what string) {
			t.mu.Lock()
			defer t.mu.Unlock()
			if n := len(t.differences); n > 0 && t.differences[n-1].Tick == tick || n >= maxDifferences {
				return
			}
			t.differences = append(t.differences, difference{tick, what})
		},
	})
	if err != nil && ctx.Err() == nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.differences = append(t.differences, difference{t.first, err.Error()})
	}
}

// maxDifferences is how many are kept for the bar.
const maxDifferences = 200

// keep takes the state after a tick from time to time.
func (t *recording) keep(c *loop.Core) {
	tick := c.Tick()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.checked = tick
	if int(tick)%t.step != 0 {
		return
	}
	i, found := t.find(tick)
	if found {
		return
	}
	saved := bytes.Clone(c.Save())
	t.states = slices.Insert(t.states, i, state{tick, saved, false})
	if t.bytes += len(saved); t.bytes < snapBytes {
		return
	}
	t.step *= 2
	t.states = slices.DeleteFunc(t.states, func(s state) bool {
		gone := !s.recorded && s.tick != t.first && int(s.tick)%t.step != 0
		if gone {
			t.bytes -= len(s.saved)
		}
		return gone
	})
}

// name is how a player is shown.
func name(p game.Player) string {
	s := strings.TrimSpace(p.Name)
	if s == "" {
		s = fmt.Sprintf("player %d", p.Number)
	}
	return s
}
