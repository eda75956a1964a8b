package cluster

import (
	"archive/zip"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/backup"
	"github.com/overtime-server/overtime/cluster/internal/store/storetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// operate makes a request of the admin API that must get a status.
func (w *simWorld) operate(want int, method, path string, body any) map[string]any {
	w.t.Helper()
	var text []byte
	if body != nil {
		text, _ = json.Marshal(body)
	}
	status, got := w.call(w.anyNode(w.rng), method, path, "", string(text))
	if status != want {
		w.t.Fatalf("%s %s: %d %v, want %d", method, path, status, got, want)
	}
	return got
}

// newestEntry returns the number of the last entry with a reason.
func (w *simWorld) newestEntry(id, reason string) any {
	w.t.Helper()
	entries := w.operate(http.StatusOK, "GET", "/v1/worlds/"+id+"/history", nil)["entries"].([]any)
	i := slices.IndexFunc(entries, func(e any) bool { return e.(map[string]any)["reason"] == reason })
	if i < 0 {
		w.t.Fatalf("no entry %q in %v", reason, entries)
	}
	return entries[i].(map[string]any)["entry"]
}

func (w *simWorld) putBack(id string, entry any) (undo any) {
	w.t.Helper()
	got := w.operate(http.StatusOK, "POST", "/v1/worlds/"+id+"/restore", map[string]any{"entry": entry})
	if got["match_id"] != id || !strings.Contains(fmt.Sprint(got["note"]), "saves were not restored") {
		w.fail("the restore: %v", got)
	}
	return got["undo_entry"]
}

// payingRealm gives players a coin when they come and ten when they leave.
func payingRealm() []game.Def {
	rules := realmRules(false)
	pay := func(t *structs.Tick, player uint32, gold int32) {
		save, _ := structs.Saved[purse](t, player)
		save.Gold += gold
		_ = structs.SetSaved(t, player, save)
	}
	rules.Join = func(_ *realm, t *structs.Tick, p game.Player) { pay(t, p.Number, 1) }
	rules.Leave = func(_ *realm, t *structs.Tick, player uint32) { pay(t, player, 10) }
	return []game.Def{rules.Game()}
}

// Ada had a seat in the earlier state and has played on since. Bo is connected during the restore.
func TestSimRestoreLeavesSavesAlone(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		w.games = payingRealm()
		w.redeploy(time.Second)
		id := w.found("north", 7)
		ada, _ := w.stay("ga", "realm", "north")
		w.operate(http.StatusOK, "GET", "/v1/worlds/"+id, nil)
		time.Sleep(11 * time.Second) // for a checkpoint
		export := w.operate(http.StatusOK, "GET", "/v1/worlds/"+id+"/export", nil)
		ada.cancel()
		<-ada.done
		ada, _ = w.stay("ga", "realm", "south")
		ada.cancel()
		w.found("north", 5)
		_, bo := w.stay("gb", "realm", "north")

		w.operate(http.StatusConflict, "POST", "/v1/worlds/import", export)
		undo := w.operate(http.StatusOK, "POST", "/v1/worlds/import?replace=true", export)["undo_entry"]
		w.wantWorld("north", id, 7)
		time.Sleep(10 * time.Second)
		frames := bo.frames.Load()
		if time.Sleep(5 * time.Second); bo.frames.Load() == frames {
			w.fail("the player has not come back")
		}
		for _, p := range w.players {
			p.cancel()
		}
		w.untilAllSleep()
		w.putBack(id, undo)
		w.wantWorld("north", id, 12)
		w.untilAllSleep()
		for _, player := range []string{"ga", "gb"} { // two visits each
			save, err := ReadSave[purse](context.Background(), w.anyNode(w.rng).Node, player, "realm")
			if save.Gold != 22 {
				w.fail("the save of %s: %+v, %v", player, save, err)
			}
		}
		w.wantOutcomes(id)
	})
}

// A release empties the vault while the world runs, and then fails in every tick.
func TestSimRestoreAfterABadRelease(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		w.stay("ga", "realm", "north")
		id := w.found("north", 7)
		deploy := func(rules structs.Rules[realm], version uint32, loads ...uint32) {
			rules.Def.Version, rules.Def.Loads = version, loads
			w.games = []game.Def{rules.Game()}
			old := w.alive()
			if !w.single {
				w.grow(len(old))
			}
			if data := w.shutDown(0, old...); w.single {
				w.boot(data[0])
			}
			time.Sleep(5 * time.Second)
		}
		bad := realmRules(false)
		bad.Step = func(m *realm, _ *structs.Tick) { m.Vault = 0 }
		deploy(bad, 2, 1)
		w.wantWorld("north", id, -realmGold)
		entry := w.newestEntry(id, "version")
		export := w.operate(http.StatusOK, "GET", fmt.Sprintf("/v1/worlds/%s/history/%v/export", id, entry), nil)
		if vault := export["state"].(map[string]any)["Vault"]; vault != float64(realmGold+7) {
			w.fail("the vault had %v before the release", vault)
		}
		fails := realmRules(false)
		fails.Step = func(m *realm, _ *structs.Tick) { m.Arrived /= int(m.Vault) }
		deploy(fails, 3, 1, 2)
		if _, _, err := w.inspect("north"); err == nil {
			w.fail("the world has not failed")
		}
		w.putBack(id, entry)
		w.eventually(20*time.Second, func() bool { _, _, err := w.inspect("north"); return err == nil })
		w.wantWorld("north", id, 7)
		w.operate(http.StatusNotFound, "POST", "/v1/worlds/"+id+"/restore", map[string]int{"entry": 99})
	})
}

// Of several imports under one new name, one creates the world, which never has another state.
func TestSimImportsOfOneName(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		w.games = payingRealm()
		w.redeploy(time.Second)
		id := w.found("north", 7)
		w.untilAllSleep()
		export, _ := json.Marshal(w.operate(http.StatusOK, "GET", "/v1/worlds/"+id+"/export", nil))
		created := make(chan string)
		for range 4 {
			n := w.anyNode(w.rng)
			go func() {
				status, got := w.call(n, "POST", "/v1/worlds/import?name=south", "", string(export))
				if status != http.StatusOK && status != http.StatusConflict || got["undo_entry"] != nil {
					w.t.Errorf("an import: %d %v", status, got)
				}
				id, _ := got["match_id"].(string)
				created <- id
			}()
		}
		ids := slices.DeleteFunc([]string{<-created, <-created, <-created, <-created},
			func(id string) bool { return id == "" })
		if len(ids) != 1 {
			w.t.Fatalf("the imports have created %q", ids)
		}
		w.redeploy(time.Second)
		w.eventually(time.Minute, func() bool { _, _, err := w.inspect("south"); return err == nil })
		if got, m, err := w.inspect("south"); got != ids[0] || m.Vault != realmGold+7 {
			w.fail("the imported world is %s with %+v, %v", got, m, err)
		}
		ada, _ := w.stay("ga", "realm", "south")
		ada.cancel()
		w.untilAllSleep()
		w.wantPurse("ga", 11)
	})
}

func TestSimHistoryThroughABackup(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		id := w.found("north", 7)
		w.untilAllSleep()
		export := w.operate(http.StatusOK, "GET", "/v1/worlds/"+id+"/export", nil)
		w.found("north", 5)
		undo := w.operate(http.StatusOK, "POST", "/v1/worlds/import?replace=true", export)["undo_entry"]
		w.untilAllSleep()
		var backups []func(string) string
		for i, n := range w.alive() {
			from := backup.Node{Data: n.cfg.Data}
			if i == len(w.alive())-1 {
				from.Store = w.store
			}
			backups = append(backups, w.backUp(from))
		}
		w.restoreAll(backups...)
		time.Sleep(time.Minute)
		w.putBack(id, undo)
		w.wantWorld("north", id, 12)
	})
}

// The hall of v0.4.0 has a player, a pending call and a transfer on its way to the mill.
func TestImportOfReleasedWorld(t *testing.T) {
	archive, err := zip.OpenReader(fourthRelease.path("backup.zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	file, err := fs.ReadFile(archive, "data/matches/"+fourthRelease.names(t, "single:written")["single:hall"]+".match")
	if err != nil {
		t.Fatal(err)
	}
	simulate(t, 2, func(sim *simWorld) {
		w := &manorWorld{ids: map[string]string{}, diskWorld: sim.useDisks(false)}
		address := storetest.SQLite(t)
		w.adjust = func(c *Config) {
			c.Games, c.Services, c.Store, c.sharedFile = manorGames(2), manorServices("because"), address, true
		}
		w.grow(1)
		w.node = w.alive()[0]
		w.operate(http.StatusUnprocessableEntity, "POST", "/v1/worlds/import", map[string][]byte{"file": file[:99]})
		got := w.operate(http.StatusOK, "POST", "/v1/worlds/import?name=annex", map[string][]byte{"file": file})
		w.ids["annex"] = got["match_id"].(string)
		w.want("manor", "annex", "0 gold", "hall of version 2", "5 from gate with 1", "why: ",
			"sent 11: the world was restored to an earlier state")
		if worlds := w.operate(http.StatusOK, "GET", "/v1/worlds", nil)["worlds"].([]any); len(worlds) != 1 {
			w.fail("the transfer was repeated: %v", worlds)
		}
		if got := w.delivered(w.ids["annex"]); len(got) > 0 {
			w.fail("events were repeated: %+v", got)
		}
	})
}

// Worlds are put back while players and gold travel between them. Gold is not conserved then, but nothing may get
// stuck: moveGold fails unless all worlds fall asleep, wake, and give their saves back.
func TestSimRestoreAmidTransfers(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	everywhere(t, func(w *realmWorld) {
		w.games = []game.Def{realmRules(true).Game()}
		w.redeploy(time.Second)
		w.moveGold(func() {
			for i := range 9 {
				id := w.found(realmNames[i%len(realmNames)], 1)
				time.Sleep(time.Second)
				export := w.operate(http.StatusOK, "GET", "/v1/worlds/"+id+"/export", nil)
				time.Sleep(w.upTo(3 * time.Second))
				undo := w.operate(http.StatusOK, "POST", "/v1/worlds/import?replace=true", export)["undo_entry"]
				if i%2 == 0 {
					w.putBack(id, undo)
				}
			}
		})
	})
}
