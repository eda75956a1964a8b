package durable

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/history"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/game"
)

// TestHistory holds both stores to the same behavior.
func TestHistory(t *testing.T) {
	for name, test := range map[string]func(*rig){
		"periodic": periodicEntries, "versions": entriesOfVersions, "put back": putBackAndUndo,
		"unloadable": putBackUnloadable, "refused": refusedStates, "end": historyOutlastsItsWorld, "off": historyOff,
		"hourly": hourlyEntries, "events": putBackKeepsEvents,
	} {
		t.Run(name, func(t *testing.T) { withBothStores(t, test) })
	}
}

// wantHistory checks the entries of a world, newest first. Each is its reason, its version and its count.
func (r *rig) wantHistory(id string, want ...string) []history.Entry {
	r.t.Helper()
	entries, _, err := r.History(r.t.Context(), id)
	r.check(err)
	var got []string
	for _, e := range entries {
		f, err := matchfile.Decode(r.entry(id, e.Number))
		r.check(err)
		_, count, _ := strings.Cut(string(f.State), `{"Count":`)
		count, _, _ = strings.Cut(count, ",")
		got = append(got, fmt.Sprintf("%s v%d %s", e.Reason, e.Version, count))
	}
	if !slices.Equal(got, want) {
		r.t.Fatalf("the history is %q, want %q", got, want)
	}
	return entries
}

func (r *rig) entry(id string, number int) []byte {
	r.t.Helper()
	file, err := r.HistoryFile(r.t.Context(), id, number)
	r.check(err)
	return file
}

func (r *rig) putBack(id string, file []byte) (undo int) {
	r.t.Helper()
	to, err := r.Load(file)
	r.check(err)
	undo, err = r.PutBack(r.t.Context(), id, to)
	r.check(err)
	return undo
}

// visit wakes a world, counts an event, and lets it sleep again.
func (r *rig) visit(id string) {
	r.t.Helper()
	_, err := r.node.Router.Running(r.t.Context(), id)
	r.check(err)
	time.Sleep(time.Second)
	r.send(id, "one")
	r.sleep()
}

// addVisitedWorld returns a sleeping world that has counted 2, and has an entry with 1.
func (r *rig) addVisitedWorld() string {
	town := r.addWorld("town")
	r.sleep()
	r.visit(town)
	return town
}

func unattended(def game.Def) game.Def {
	def.Unattended, def.Hz = true, 2
	def.New = func(game.Setup) (game.Match, error) { return struct{ game.Match }{&tally{}}, nil }
	return def
}

func periodicEntries(r *rig) {
	town := r.addVisitedWorld()
	r.visit(town) // within the hour
	r.stop()
	time.Sleep(history.Interval)
	r.start(tallyGame(1))
	r.sleep()
	r.wantHistory(town, "periodic v1 1")
	r.visit(town)
	r.wantHistory(town, "periodic v1 3", "periodic v1 1")
}

func hourlyEntries(r *rig) {
	if testing.Short() && r.db != nil {
		r.t.Skip("hours of queries: make test-long")
	}
	r.restart(unattended(tallyGame(1)))
	farm := r.addWorld("farm")
	time.Sleep(2*history.Interval + time.Minute) // the second hour changes nothing
	r.send(farm, "one")
	time.Sleep(history.Interval)
	r.wantHistory(farm, "periodic v1 2", "periodic v1 1")
}

func entriesOfVersions(r *rig) {
	town := r.addVisitedWorld()
	r.restart(tallyGame(2, 1))
	r.sleep()
	r.wantHistory(town, "version v1 2", "periodic v1 1")
	r.wantCount(town, 2)
	r.send(town, "one")
	r.restart(tallyGame(3, 2)) // while it runs
	r.wantCount(town, 3)
	r.sleep()
	r.restart(tallyGame(3, 2))
	r.sleep()
	r.wantHistory(town, "version v2 3", "version v1 2", "periodic v1 1")
}

func putBackAndUndo(r *rig) {
	town := r.addVisitedWorld()
	first := r.entry(town, 1)
	undo := r.putBack(town, first) // asleep
	r.wantCount(town, 1)
	r.seat(town, "ada")
	for range 4 {
		r.send(town, "one")
	}
	epoch := r.node.Host.Get(town).Config().Epoch
	r.putBack(town, r.entry(town, undo)) // running
	r.wantCount(town, 2)
	if m := r.node.Host.Get(town); m.Config().Epoch <= epoch || len(m.Info().Present) > 0 {
		r.t.Errorf("epoch %d after %d, players %v", m.Config().Epoch, epoch, m.Info().Present)
	}
	r.sleep()
	r.wantIDs()(r.Seated(r.t.Context(), host.Anywhere, []string{"ada"}))
	r.wantHistory(town, "replaced v1 5", "replaced v1 2", "periodic v1 1")
	r.putBack(town, first)
	r.restart(tallyGame(1))
	r.wantCount(town, 1)
	r.wantOutcome(town, "")
}

// uncertainStore reports an error for a rewrite that has succeeded.
type uncertainStore struct{ storage.Store }

func (s uncertainStore) Rewrite(ctx context.Context, id string, change storage.Change) error {
	return errors.Join(s.Store.Rewrite(ctx, id, change), vocab.ErrUnreachable)
}

func putBackKeepsEvents(r *rig) {
	town := r.addVisitedWorld()
	to, err := r.Load(r.entry(town, 1))
	r.check(err)
	r.wantCount(town, 2)
	r.send(town, "emit") // which this node never delivers
	var spooled []string
	r.worlds, r.spool = uncertainStore{r.worlds}, func(e results.Event) { spooled = append(spooled, e.Name) }
	_, err = r.PutBack(r.t.Context(), town, to)
	r.wantError(err, vocab.ErrUnreachable)
	if r.wantCount(town, 1); !slices.Equal(spooled, []string{"news"}) {
		r.t.Errorf("spooled %q", spooled)
	}
}

func TestRestoredSleeperTakesItsRowAgain(t *testing.T) {
	withStore(t, true, func(r *rig) {
		town := r.addVisitedWorld()
		r.count(`CREATE TABLE replica AS SELECT * FROM overtime_matches`)
		r.putBack(town, r.entry(town, 1))
		time.Sleep(time.Second)
		r.count(`UPDATE overtime_matches SET (generation, term, tick, status, due, state) =
			(SELECT generation, term, tick, status, due, state FROM replica)`)
		r.sleep()
		r.wantCount(town, 1)
	})
}

func putBackUnloadable(r *rig) {
	town := r.addVisitedWorld()
	damage := func(file []byte) []byte { return file[:len(file)/2] }
	for _, change := range []func([]byte) []byte{laterMatch, laterFile, damage} {
		if r.db == nil && len(change(r.bytes(town))) < len(r.bytes(town)) {
			continue // a start gives that world up; see TestHistoryOfALostWorld
		}
		file := r.rewrite(town, tallyGame(1), change)
		if _, err := r.node.Router.Running(r.t.Context(), town); err == nil {
			r.t.Fatal("the world can be loaded")
		}
		if undo := r.putBack(town, r.entry(town, 1)); !slices.Equal(r.entry(town, undo), file) {
			r.t.Fatal("the history lacks the replaced file")
		}
		r.wantCount(town, 1)
		if name := r.node.Host.Get(town).Config().Name; name != "town" {
			r.t.Errorf("the world is named %q", name)
		}
		r.sleep()
	}
}

func refusedStates(r *rig) {
	town := r.addVisitedWorld()
	r.create("m1")
	r.sleep()
	file := r.entry(town, 1)
	for name, file := range map[string][]byte{
		"no world": r.bytes("m1"), "cut off": file[:len(file)-1], "later": laterMatch(file), "empty": nil,
	} {
		if _, err := r.Load(file); !errors.As(err, new(matchfile.Unloadable)) {
			r.t.Errorf("%s: error %v", name, err)
		}
	}
	_, err := r.HistoryFile(r.t.Context(), town, 2)
	r.wantError(err, history.ErrNoEntry)
}

// histories counts the histories that the node's store has.
func (r *rig) histories() int {
	if r.db != nil {
		return r.count(`SELECT COUNT(*) FROM overtime_history`)
	}
	files, _ := os.ReadDir(filepath.Join(r.data, "history"))
	return len(files)
}

func historyOutlastsItsWorld(r *rig) {
	ctx := r.t.Context()
	for _, awake := range []bool{false, true} {
		town := r.addVisitedWorld()
		to, err := r.Load(r.entry(town, 1))
		r.check(err)
		if awake {
			r.wantCount(town, 2)
		}
		r.check(r.node.Host.DeleteMatch(town))
		time.Sleep(time.Second)
		_, err = r.PutBack(ctx, town, to)
		r.wantError(err, vocab.ErrNotFound)
		if r.db != nil {
			r.check(r.db.Prune(ctx))
		}
		r.restart(tallyGame(1))
		last := r.wantHistory(town, "ended v1 2", "periodic v1 1")[0]
		list, err := r.EndedWorlds(ctx, "", "", "", 9)
		if err != nil || len(list) != 1 || list[0].ID != town || list[0].Name != "town" {
			r.t.Fatalf("the ended worlds are %+v: %v", list, err)
		}
		successor := r.addWorld("town")
		r.putBack(successor, r.entry(town, last.Number))
		r.wantCount(successor, 2)
		r.check(r.node.Host.DeleteMatch(successor))
		time.Sleep(time.Second)
		if found, err := r.EraseHistory(ctx, successor); !found || err != nil || r.histories() != 1 {
			r.t.Fatalf("found %t, %d histories: %v", found, r.histories(), err)
		}
		for _, step := range []struct {
			after time.Duration
			left  int
		}{{history.DefaultSpan - time.Hour, 1}, {time.Hour, 0}} {
			r.stop()
			time.Sleep(step.after)
			r.start(tallyGame(1))
			time.Sleep(2 * historyAgain)
			if r.histories() != step.left {
				r.t.Fatalf("%d histories are left, want %d", r.histories(), step.left)
			}
		}
		_, _, err = r.History(ctx, town)
		r.wantError(err, vocab.ErrNotFound)
	}
	town := r.addVisitedWorld()
	r.stop()
	if r.db == nil {
		r.check(os.Remove(filepath.Join(r.data, "matches", town+".match")))
	} else {
		r.count(`DELETE FROM overtime_matches`)
		r.check(r.db.Prune(ctx))
	}
	r.start(tallyGame(1))
	if r.histories() > 0 {
		r.t.Fatal("a history without a world or an end is left")
	}
}

func historyOff(r *rig) {
	town := r.addVisitedWorld()
	file := r.entry(town, 1)
	r.history = -1
	r.restart(tallyGame(2, 1))
	r.visit(town)
	if undo := r.putBack(town, file); undo != 0 || r.histories() > 0 {
		r.t.Fatalf("entry %d, %d histories", undo, r.histories())
	}
	r.wantCount(town, 1)
}

func TestHistoryOfALostWorld(t *testing.T) {
	withStore(t, false, func(r *rig) {
		lost := r.addVisitedWorld()
		r.rewrite(lost, tallyGame(1), func(file []byte) []byte { return file[:len(file)/2] })
		r.wantOutcome(lost, vocab.OutcomeLost)
		file, err := os.ReadFile(filepath.Join(r.data, "damaged", lost+".earlier.match"))
		r.check(err)
		town := r.addWorld("town")
		r.send(town, "one")
		r.putBack(town, file)
		r.wantCount(town, 1)
	})
}

func TestHistoryOfAMissingFile(t *testing.T) {
	withStore(t, false, func(r *rig) {
		lost := r.addVisitedWorld()
		want := r.entry(lost, 1)
		r.stop()
		r.check(os.Remove(filepath.Join(r.data, "matches", lost+".match")))
		r.start(tallyGame(1))
		if file, err := os.ReadFile(filepath.Join(r.data, "damaged", lost+".earlier.match")); !slices.Equal(file, want) {
			t.Errorf("the newest entry is not set aside: %v", err)
		}
	})
}

func TestHistoryMovesIntoTheStore(t *testing.T) {
	withStore(t, false, func(r *rig) {
		town := r.addVisitedWorld()
		r.stop()
		r.t.Cleanup(r.openDatabase())
		if _, err := Upload(r.t.Context(), r.data, r.db); err != nil || r.histories() != 1 {
			r.t.Fatalf("%d histories were copied: %v", r.histories(), err)
		}
		db := r.db
		r.db = nil
		r.start(tallyGame(1))
		time.Sleep(history.Interval)
		r.visit(town)
		r.stop()
		r.db = db
		r.start(tallyGame(1))
		r.wantHistory(town, "periodic v1 2", "periodic v1 1")
		if files, _ := os.ReadDir(filepath.Join(r.data, "history")); len(files) > 0 {
			r.t.Error("the history is still in the data folder")
		}
	})
}
