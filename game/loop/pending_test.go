package loop

import (
	"bytes"
	"errors"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/journal"
)

// diary appends each command, and a dot when the player leaves, to their save. A player scores ten times their number.
// The command "final TEXT" makes the length of the text their final score.
type diary struct{}

func (diary) Rows(*game.Rows)      {}
func (diary) Save(b []byte) []byte { return b }
func (diary) Load([]byte) error    { return nil }

func (diary) Scores(s []game.Score) []game.Score {
	return append(s, game.Score{Team: 1, Points: 7}, game.Score{Player: 2, Points: 20}, game.Score{Player: 1, Points: 10})
}

func (diary) Step(t *game.Tick) {
	for _, e := range t.Events {
		switch e.Kind {
		case game.EventCommand:
			if points, ok := strings.CutPrefix(string(e.Data), "final "); ok {
				t.FinalScore(e.Player, int32(len(points)))
			}
			t.Save(e.Player, append(t.Saved(e.Player), e.Data...))
		case game.EventLeave:
			t.Save(e.Player, append(t.Saved(e.Player), '.'))
		case game.EventAdmin:
			t.End([]byte("result"))
		}
	}
}

func TestPendingIsMatchState(t *testing.T) {
	recordPending(t, journal.Latest())

	// Records and states of this format are stored, so their bytes must not change.
	recorded := recordPending(t, journal.Format4)
	if stored, err := os.ReadFile("testdata/format4.otj"); err != nil || !bytes.Equal(recorded, stored) {
		t.Errorf("the recording differs from the stored one (error %v)", err)
	}
}

// recordPending checks what waits for the store in a match of a format, and returns the recording.
func recordPending(t *testing.T, format journal.Format) []byte {
	def := game.Def{Name: "diary", Version: 1, Saves: true, New: func(game.Setup) (game.Match, error) { return diary{}, nil }}
	head := journal.Header{Game: "diary", Version: 1, Hz: 30, Every: 1, Seats: 4, SeatHold: 99, Pause: 9, Format: format}
	head.Store = format != journal.Format4 // which has a store without the flag
	c, err := NewCore(def, head)
	if err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	head.Match, head.Epoch = "m", 1
	recording, err := journal.NewWriter(&file, head)
	if err != nil {
		t.Fatal(err)
	}
	apply := func(events ...journal.Event) { // and then continue from the saved state, as another node would
		t.Helper()
		record := &journal.Record{Tick: c.tick + 1, Events: events}
		if err := c.Apply(record); err != nil {
			t.Fatal(err)
		}
		state := slices.Clone(c.Save())
		if err := errors.Join(recording.WriteRecord(record), recording.WriteCheckpoint(c.tick, state)); err != nil {
			t.Fatal(err)
		}
		c, _ = NewCore(def, head)
		if err := c.Load(state); err != nil || !bytes.Equal(c.Save(), state) {
			t.Fatalf("tick %d does not load: %v", c.tick, err)
		}
	}
	join := func(number uint32, id, save string, lease uint64) journal.Event {
		return journal.Event{Kind: game.EventJoin, Player: number, Join: journal.Join{ID: id, Save: save, Lease: lease}}
	}
	command := func(player uint32, data string) journal.Event {
		return journal.Event{Kind: game.EventCommand, Player: player, Number: c.tick, Data: []byte(data)}
	}
	apply(join(1, "a", "old", 11), join(2, "b", "", 22), join(3, "no lease", "", 0))
	apply(command(1, "+1"), command(2, "x"), command(3, "y"), command(1, string(make([]byte, head.SaveLimit()))))
	apply(journal.Event{Kind: game.EventLeave, Player: 2})
	apply(journal.Event{Kind: game.EventAdmin})
	want := Pending{
		Rounds: []Standings{{Round: 1, Tick: 4, Scored: true, Result: []byte("result"), Lines: []Standing{
			{Team: 1, Points: 7}, {ID: "a", Points: 10}, {ID: "no lease"}, {ID: "b", Points: 20, Left: true},
		}}},
		Saves: []Save{{ID: "a", Lease: 11, Tick: 2, Data: "old+1"}, {ID: "b", Lease: 22, Tick: 3, Data: "x."}},
	}
	if behavior.UnscoredLines.In(format) {
		want.Rounds[0].Lines[2].Unscored = true
		want.Rounds[0].Lines[3].Gone = 3
	}
	if got := c.pending.ForStore(); !reflect.DeepEqual(got, want) {
		t.Errorf("pending %+v\nwant %+v", got, want)
	}
	apply(join(4, "b", "stale", 22), journal.Event{Kind: journal.EventStored, Number: 2})
	got, p := c.saves.Of(c.savesTick(), 4), c.pending.ForStore()
	if got != "x." || len(p.Saves) != 1 || len(p.Rounds) != 1 {
		t.Errorf("save %q, pending %+v", got, c.pending.ForStore())
	}
	apply(journal.Event{Kind: journal.EventStored, Number: 4}, journal.Event{Kind: journal.EventFinish})
	if c.pending.AwaitsStore() {
		t.Errorf("pending %+v", c.pending.ForStore())
	}
	return file.Bytes()
}

func TestSaveWithoutALeaseIsLogged(t *testing.T) {
	def := game.Def{Name: "diary", Version: 1, Saves: true}
	def.New = func(game.Setup) (game.Match, error) { return diary{}, nil }
	head := journal.Header{Game: "diary", Version: 1, Hz: 30, Every: 1, Seats: 4, SeatHold: 99, Format: journal.Latest(),
		Store: true}
	for _, bot := range []bool{false, true} {
		c, err := NewCore(def, head)
		if err == nil {
			err = c.Apply(&journal.Record{Tick: 1, Events: []journal.Event{
				{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "a", Bot: bot}},
				{Kind: game.EventCommand, Player: 1, Number: 1, Data: []byte("x")},
			}})
		}
		if err != nil || (len(c.cur.remarks) == 0) != bot {
			t.Errorf("bot %v: remarks %v, error %v", bot, c.cur.remarks, err)
		}
	}
}

// The last Info of a match that is suspended or parked has the saves that players have seen confirmed, and no others.
func TestRetiredMatchShowsItsLastSaves(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, func(cfg *Config) {
			cfg.Game.New = func(game.Setup) (game.Match, error) { return diary{}, nil }
			cfg.Game.Saves = true
			cfg.Progress = true
			cfg.Format = journal.Latest()
			cfg.Replica = silentReplica{}
		})
		m.Release(Solo)
		var links []*link
		for i, name := range []string{"a", "b"} {
			player := who(name)
			player.Who.Lease = uint64(i + 1)
			links = append(links, enter(t, m, name, player))
		}
		tell(t, m, links[0], "released")
		m.Hold()
		tell(t, m, links[1], "held")
		m.Retire(OverShutdown, "")
		<-m.Done()
		if saves := m.Info().Pending.Saves; len(saves) != 1 || saves[0].Data != "released" {
			t.Errorf("saves %+v", saves)
		}
	})
}
