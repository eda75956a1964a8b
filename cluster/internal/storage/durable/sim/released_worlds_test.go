package sim

import (
	"archive/zip"
	"io/fs"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/storage/backup"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// releasedWorlds is a single node or a cluster on the worlds that a release stored.
type releasedWorlds struct {
	*simtest.DiskWorld
	node *simtest.Node
	ids  map[string]string // of matches, by name
}

// openManors opens the worlds of v0.4.0, shortly before the timer of the keep is due.
func openManors(sim *simtest.World, games []game.Def, data, address string) *releasedWorlds {
	return fourthRelease.openWorlds(sim, data, address, 7*time.Minute, func(c *cluster.Config) {
		c.Games, c.Services = games, manorServices("because")
	})
}

// openWorlds starts a single node on a data folder, or without one a cluster on the released folders.
func (r release) openWorlds(sim *simtest.World, data, address string, downtime time.Duration,
	adjust func(*cluster.Config)) *releasedWorlds {
	w := &releasedWorlds{ids: map[string]string{}}
	w.DiskWorld = &simtest.DiskWorld{World: sim, Single: data != "", Adjust: func(c *cluster.Config) {
		c.Store, nodetest.Env(c).SharedFile = address, true
		adjust(c)
	}}
	setup := "cluster:"
	if w.Single {
		setup = "single:"
	}
	for name, id := range r.names(w.T, setup+"written") {
		if name, ok := strings.CutPrefix(name, setup); ok {
			w.ids[name] = id
		}
	}
	time.Sleep(downtime)
	if w.Single {
		w.node = w.Boot(data)
	} else {
		w.node = w.BootCluster(folders(w.DiskWorld, r.path("worlds"))...)[0]
	}
	return w
}

// want enters a match by its name, and waits until it has these notes, in any order.
func (w *releasedWorlds) want(game, name string, notes ...string) {
	w.T.Helper()
	var id, got string
	var err error
	if !w.Eventually(2*time.Minute, func() bool {
		time.Sleep(2 * time.Second) // asking more often only costs CPU
		id, err = w.node.Create(w.T.Context(), cluster.Match{Game: game, Name: name})
		if err == nil {
			got, err = cluster.Invoke(w.T.Context(), w.node.Node, id, manorNotes, struct{}{})
		}
		return slices.Equal(slices.Sorted(strings.SplitSeq(got, "|")), slices.Sorted(slices.Values(notes)))
	}) || id != w.ids[name] {
		w.T.Errorf("%s is match %s with %q, error %v; want %s with %q", name, id, got, err, w.ids[name], notes)
	}
}

// checkWorlds checks that the call and the transfer are completed once, and that the timer and the saves are kept.
func (w *releasedWorlds) checkWorlds() {
	w.want("manor", "hall", "0 gold", "hall of version 2", "5 from gate with 1", "why: because", "sent 11: <nil>")
	w.want("manor", "mill", "11 gold", "mill of version 2", "11 from hall with 0")
	w.want("manor", "gate", "0 gold", "gate of version 2", "sent 5: <nil>")
	w.want("booth", "fair", "0 gold", "fair of version 2", "rung")
	w.want("manor", "keep", "7 gold", "keep of version 1", "rung")
	for player, gold := range map[string]int32{"ada": 7, "bo": 11} {
		save, err := cluster.ReadSave[manorSave](w.T.Context(), w.node.Node, player, "manor")
		if save.Gold != gold || len(save.Padding) != game.MaxSave {
			w.T.Errorf("the save of %s has %d gold and %d bytes, error %v", player, save.Gold, len(save.Padding), err)
		}
	}
	if got := w.Delivered(w.ids["hall"]); len(got) != 1 || got[0].Name != "added" {
		w.T.Errorf("the webhook got %+v of the hall", got)
	}
}

// restore restores the release's backup into a store, and returns the data folder.
func (r release) restore(t *testing.T, address string) string {
	archive, err := backup.Open(r.path("backup.zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	data := t.TempDir()
	if _, err := archive.Restore(t.Context(), backup.Node{Data: data, Store: address}); err != nil {
		t.Fatal(err)
	}
	return data
}

func TestSimReleasedBackupOfWorlds(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		data := fourthRelease.restore(t, address)
		simtest.Run(t, 2, func(sim *simtest.World) {
			openManors(sim, manorGames(2), data, address).checkWorlds()
		})
	})
}

// The file of a sleeping world also has its state from before the last version of the game.
func TestSimReleasedEarlierState(t *testing.T) {
	address := storetest.SQLite(t)
	data := fourthRelease.restore(t, address)
	simtest.Run(t, 2, func(sim *simtest.World) {
		openManors(sim, manorGames(1), data, address).want("manor", "keep", "7 gold", "keep of version 1")
	})
}

// Format 5 has no event by which a world forgets a player, so the node has to raise it.
func TestSimReleasedWorldForgetsADeletedPlayer(t *testing.T) {
	address := storetest.SQLite(t)
	data := fourthRelease.restore(t, address)
	simtest.Run(t, 2, func(sim *simtest.World) {
		w := openManors(sim, manorGames(2), data, address)
		remembered := func() []string {
			time.Sleep(2 * time.Second)
			i := w.node.Host.Get(w.ids["hall"]).Info()
			return slices.Concat(i.Present, i.Leavers, i.Removed)
		}
		playTally(w.DiskWorld, w.node, admit(w.DiskWorld, w.node, w.ids["hall"], "bo"), "add 0")
		before := remembered()
		w.Call(w.node, "DELETE", "/v1/players/bo", "", "")
		if after := remembered(); !slices.Contains(before, "bo") || len(after) > 0 {
			t.Errorf("the world knew %v, and now %v", before, after)
		}
	})
}

// loadDatabase fills an empty store with that of the release's cluster.
func (r release) loadDatabase(t *testing.T, address string) {
	sample, inSQLite := "postgres.sql", !store.IsPostgres(address)
	if inSQLite {
		sample = "players.db"
	}
	content, err := os.ReadFile(r.path("worlds", sample))
	if err != nil {
		t.Fatal(err)
	}
	if !inSQLite {
		storetest.Exec(t, address, string(content))
	} else if err := os.WriteFile(address, content, 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestSimReleasedCheckpoints(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		fourthRelease.loadDatabase(t, address)
		simtest.Run(t, 2, func(sim *simtest.World) {
			w := openManors(sim, manorGames(2), "", address)
			w.checkWorlds()
			w.WantOutcomes(w.ids["marked"], "lost") // its owner's folder has only a marker
		})
	})
}

// A backup must not miss the store of a node that had it outside its folder.
func TestReleasedMarkOfAnotherStore(t *testing.T) {
	if !store.IsElsewhere(fourthRelease.path("worlds/1")) || store.IsElsewhere(fourthRelease.path("data")) {
		t.Error("the folders are not told apart")
	}
}

// The hall of v0.4.0 has a player, a pending call and a transfer on its way to the mill.
func TestSimImportOfReleasedWorld(t *testing.T) {
	archive, err := zip.OpenReader(fourthRelease.path("backup.zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	file, err := fs.ReadFile(archive, "data/matches/"+fourthRelease.names(t, "single:written")["single:hall"]+".match")
	if err != nil {
		t.Fatal(err)
	}
	simtest.Run(t, 2, func(sim *simtest.World) {
		w := &releasedWorlds{ids: map[string]string{}, DiskWorld: sim.UseDisks(false)}
		address := storetest.SQLite(t)
		w.Adjust = func(c *cluster.Config) {
			c.Games, c.Services, c.Store, nodetest.Env(c).SharedFile = manorGames(2), manorServices("because"), address,
				true
		}
		w.Grow(1)
		w.node = w.Alive()[0]
		w.Operate(http.StatusUnprocessableEntity, "POST", "/v1/worlds/import", map[string][]byte{"file": file[:99]})
		got := w.Operate(http.StatusOK, "POST", "/v1/worlds/import?name=annex", map[string][]byte{"file": file})
		w.ids["annex"] = got["match_id"].(string)
		w.want("manor", "annex", "0 gold", "hall of version 2", "5 from gate with 1", "why: ",
			"sent 11: the world was restored to an earlier state")
		if worlds := w.Operate(http.StatusOK, "GET", "/v1/worlds", nil)["worlds"].([]any); len(worlds) != 1 {
			w.Fail("the transfer was repeated: %v", worlds)
		}
		if got := w.Delivered(w.ids["annex"]); len(got) > 0 {
			w.Fail("events were repeated: %+v", got)
		}
	})
}
