package durable

import (
	"bytes"
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// TestStores holds both stores to the same behavior.
func TestStores(t *testing.T) {
	for name, test := range map[string]func(*rig){
		"unknown": unknownMatch, "sleep and wake": sleepAndWake, "lists": listsAndSeats, "deadline": deadline,
		"restart": restartKeepsAll, "upgrade": upgradeAndRollBack, "unloadable": unloadable,
		"later release": laterRelease, "worlds": worldsByName, "delete": deleteWorld, "end": endedMatchIsGone,
		"delete unloadable": deleteUnloadableWorld,
	} {
		t.Run(name, func(t *testing.T) { withBothStores(t, test) })
	}
}

var everything = vocab.MatchQuery{Limit: 100}

func unknownMatch(r *rig) {
	ctx, world := r.t.Context(), names.NewID(names.Prefix(tallyGame(1), "nowhere"))
	for _, key := range []string{"m1", world, names.PrefixOf(world)} {
		_, err := r.Find(ctx, key)
		r.wantError(err, vocab.ErrNotFound)
		_, err = r.Wake(ctx, key)
		r.wantError(err, vocab.ErrNotFound)
		_, err = r.ReadWorld(ctx, key)
		r.wantError(err, vocab.ErrNotFound)
		if r.Delete(ctx, key) {
			r.t.Errorf("%s was deleted", key)
		}
	}
}

func sleepAndWake(r *rig) {
	ctx := r.t.Context()
	r.create("m1")
	for count := uint32(1); count <= 2; count++ {
		if asleep, err := r.Find(ctx, "m1"); asleep || err != nil {
			r.t.Fatalf("a running match: asleep %v, error %v", asleep, err)
		}
		r.sleep()
		if asleep, err := r.Find(ctx, "m1"); !asleep || err != nil || r.node.Host.Count() > 0 {
			r.t.Fatalf("a sleeping match: asleep %v, error %v", asleep, err)
		}
		var wakers sync.WaitGroup
		for range 5 {
			wakers.Go(func() {
				if rec, err := r.Wake(ctx, "m1"); err != nil || rec.Match != "m1" || !rec.Live() {
					r.t.Errorf("woken as %+v: %v", rec, err)
				}
			})
		}
		wakers.Wait()
		r.wantCount("m1", count)
		r.send("m1", "one")
	}
}

func listsAndSeats(r *rig) {
	ctx := r.t.Context()
	for _, id := range []string{"m3", "m1", "m2"} {
		r.create(id)
	}
	r.sleep()
	r.wantIDs("m1", "m2", "m3")(r.Sleeping(ctx, host.Anywhere, everything))
	r.wantIDs("m2")(r.Sleeping(ctx, host.Anywhere, vocab.MatchQuery{After: "m1", Limit: 1}))
	r.wantIDs("m3")(r.Sleeping(ctx, host.Anywhere, vocab.MatchQuery{Labels: map[string]string{"of": "m3"}, Limit: 1}))
	r.wantIDs()(r.Sleeping(ctx, host.Anywhere, vocab.MatchQuery{Game: "other", Limit: 1}))
	r.wantIDs()(r.Seated(ctx, host.Anywhere, []string{"bob"}))
	r.wantCount("m2", 1)
	r.wantIDs("m1", "m3")(r.Sleeping(ctx, host.Anywhere, everything))
	r.wantIDs("m1", "m3")(r.Seated(ctx, host.Anywhere, []string{"bob", "ada"}))
	r.wantIDs()(r.Worlds(ctx, "", "", 10))
}

func deadline(r *rig) {
	r.create("m1")
	r.send("m1", "alarm")
	r.sleep()
	r.restart(tallyGame(1))
	before := r.bytes("m1")
	time.Sleep(59 * time.Minute)
	if !bytes.Equal(r.bytes("m1"), before) {
		r.t.Fatal("the match was woken before its deadline")
	}
	time.Sleep(time.Minute)
	if r.node.Host.Count() > 0 || bytes.Equal(r.bytes("m1"), before) {
		r.t.Fatal("the match has not woken for its deadline and fallen asleep again")
	}
	r.wantCount("m1", 2)
}

func restartKeepsAll(r *rig) {
	r.create("asleep")
	r.sleep()
	r.create("awake")
	world := r.addWorld("town")
	before := r.bytes("asleep")
	r.restart(tallyGame(1))
	r.sleep()
	if !bytes.Equal(r.bytes("asleep"), before) {
		r.t.Fatal("the restart has woken a match")
	}
	for _, id := range []string{"asleep", "awake", world} {
		r.wantCount(id, 1)
	}
}

func upgradeAndRollBack(r *rig) {
	r.create("m1")
	r.sleep()
	for _, def := range []game.Def{tallyGame(2, 1), tallyGame(1), tallyGame(2, 1), tallyGame(3, 2)} {
		r.restart(def)
		r.sleep()
		list, err := r.Sleeping(r.t.Context(), host.Anywhere, everything)
		f, _ := matchfile.Decode(r.bytes("m1"))
		err = cmp.Or(err, f.For(host.Games{def}).Check(host.Games{def}))
		if err != nil || len(list) != 1 || def.Version > 1 && list[0].Version != def.Version {
			r.t.Fatalf("under version %d: %+v, %v", def.Version, list, err)
		}
	}
	r.wantCount("m1", 1)
}

// wantKept checks that a match cannot be woken, for a reason, and that nothing touches it.
func (r *rig) wantKept(id, reason string, file []byte) {
	r.t.Helper()
	_, err := r.node.Router.Running(r.t.Context(), id)
	if why, _ := errors.AsType[routing.UnloadableError](err); !strings.Contains(string(why), reason) {
		r.t.Fatalf("match %s: error %v, for the reason %q", id, err, string(why))
	}
	r.wantOutcome(id, "")
	if !bytes.Equal(r.bytes(id), file) {
		r.t.Fatalf("match %s has changed", id)
	}
}

func unloadable(r *rig) {
	r.create("m1")
	r.create("m2")
	r.sleep()
	if r.Delete(r.t.Context(), "m1") {
		r.t.Fatal("a match that can be loaded was deleted without being woken")
	}
	file := r.bytes("m1")
	r.restart(tallyGame(2))
	r.wantKept("m1", "Def.Loads", file)
	if !r.Delete(r.t.Context(), "m2") {
		r.t.Fatal("the match was not deleted")
	}
	r.wantOutcome("m2", vocab.OutcomeLost)
	if _, err := os.Stat(filepath.Join(r.data, "damaged", "m2.match")); err != nil || r.bytes("m2") != nil {
		r.t.Fatalf("the match was not set aside: %v", err)
	}
	r.restart(tallyGame(1))
	r.wantCount("m1", 1)
}

func laterMatch(file []byte) []byte {
	f, _ := matchfile.Decode(file)
	f.Header.Format = journal.Latest() + 1
	return matchfile.AppendState(nil, &f.Description, &f.Header, f.Tick, f.State)
}

func laterFile(file []byte) []byte { return slices.Concat(file[:7], []byte{2}, file[8:]) }

// laterRelease goes back from a release that has stored matches in formats which this one does not know.
func laterRelease(r *rig) {
	r.create("asleep")
	town := r.addWorld("town")
	r.sleep()
	r.create("awake")
	farm := r.addWorld("farm")
	ids, intact, later := []string{"awake", farm, "asleep", town}, map[string][]byte{}, map[string][]byte{}
	for _, id := range ids {
		later[id] = r.rewrite(id, tallyGame(1), func(file []byte) []byte {
			intact[id] = file
			if id == town {
				return laterFile(file)
			}
			return laterMatch(file)
		})
	}
	time.Sleep(20 * time.Minute)
	for _, id := range ids {
		r.wantKept(id, "later release", later[id])
	}
	for name, id := range map[string]string{"town": town, "farm": farm} {
		r.check(r.AddWorld(r.t.Context(), names.NewID(names.PrefixOf(id)), vocab.MatchSpec{Game: "tally", Name: name}))
		if x, err := r.ReadWorld(r.t.Context(), id); err != nil || x.Problem == nil || !bytes.Equal(x.File, later[id]) {
			r.t.Fatalf("export of %s: problem %v, error %v", name, x.Problem, err)
		}
	}
	r.wantIDs(min(town, farm), max(town, farm))(r.Worlds(r.t.Context(), "", "", 10))
	for _, id := range ids {
		r.rewrite(id, tallyGame(1), func([]byte) []byte { return intact[id] })
		r.wantCount(id, 1)
	}
}

func deleteUnloadableWorld(r *rig) {
	town := r.addWorld("town")
	r.sleep()
	file := r.rewrite(town, tallyGame(1), laterMatch)
	if !r.Delete(r.t.Context(), town) {
		r.t.Fatal("the world was not deleted")
	}
	r.wantOutcome(town, vocab.OutcomeLost)
	if kept, err := os.ReadFile(filepath.Join(r.data, "damaged", town+".match")); !bytes.Equal(kept, file) {
		r.t.Fatalf("there is no copy: %v", err)
	}
}

func worldsByName(r *rig) {
	ctx := r.t.Context()
	town := r.addWorld("town")
	r.sleep()
	farm := r.addWorld("farm")
	if again := r.addWorld("town"); again != town {
		r.t.Fatalf("two worlds have one name: %s and %s", town, again)
	}
	r.sleep()
	r.wantCount(farm, 1)
	if count, err := r.CountWorlds(ctx); count != 2 || err != nil {
		r.t.Fatalf("%d worlds, %v", count, err)
	}
	low, high := min(town, farm), max(town, farm)
	r.wantIDs(low, high)(r.Worlds(ctx, "tally", "", 10))
	r.wantIDs(low)(r.Worlds(ctx, "", "", 1))
	r.wantIDs(high)(r.Worlds(ctx, "", low, 10))
	x, err := r.ReadWorld(ctx, town)
	if err != nil || x.Problem != nil || !x.Match.Sleeping || x.Match.Name != "town" ||
		!strings.Contains(string(x.Saved), `"Count":2`) {
		r.t.Fatalf("%+v with the state %s: %v, %v", x.Match, x.Saved, x.Problem, err)
	}
}

func deleteWorld(r *rig) {
	ctx, town := r.t.Context(), r.addWorld("town")
	if r.Delete(ctx, town) {
		r.t.Fatal("a running world was deleted without being stopped")
	}
	r.sleep()
	if !r.Delete(ctx, town) || r.Delete(ctx, town) {
		r.t.Fatal("the world was not deleted once")
	}
	r.wantOutcome(town, "finished")
	r.wantIDs()(r.Worlds(ctx, "", "", 10))
	if again := r.addWorld("town"); again == town {
		r.t.Fatal("the world is back")
	}
}

func endedMatchIsGone(r *rig) {
	r.create("m1")
	r.sleep()
	r.wantCount("m1", 1)
	r.check(r.node.Host.DeleteMatch("m1"))
	r.restart(tallyGame(1))
	r.wantOutcome("m1", "finished")
	_, err := r.Find(r.t.Context(), "m1")
	r.wantError(err, vocab.ErrNotFound)
	r.wantIDs()(r.Seated(r.t.Context(), host.Anywhere, []string{"ada"}))
}
