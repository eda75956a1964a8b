package cluster

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/backup"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/cluster/internal/store/storetest"
	"github.com/overtime-server/overtime/game"
)

// manorWorld is a single node or a cluster on the worlds that v0.4.0 stored; see testdata/ba55478c/README.md.
type manorWorld struct {
	*diskWorld
	node *simNode
	ids  map[string]string // of matches, by name
}

// openManors starts a single node on a data folder, or without one a cluster on the released folders.
func openManors(sim *simWorld, games []game.Def, data, address string) *manorWorld {
	w := &manorWorld{ids: map[string]string{}}
	w.diskWorld = &diskWorld{simWorld: sim, single: data != "", adjust: func(c *Config) {
		c.Games, c.Services, c.Store, c.sharedFile = games, manorServices("because"), address, true
	}}
	setup := "cluster:"
	if w.single {
		setup = "single:"
	}
	for name, id := range fourthRelease.names(w.t, setup+"written") {
		if name, ok := strings.CutPrefix(name, setup); ok {
			w.ids[name] = id
		}
	}
	time.Sleep(7 * time.Minute) // until shortly before the timer of the keep is due
	if w.single {
		w.node = w.boot(data)
	} else {
		w.node = w.bootCluster(w.folders(fourthRelease.path("worlds"))...)[0]
	}
	return w
}

// want enters a match by its name, and waits until it has these notes, in any order.
func (w *manorWorld) want(game, name string, notes ...string) {
	w.t.Helper()
	var id, got string
	var err error
	if !w.eventually(2*time.Minute, func() bool {
		time.Sleep(2 * time.Second) // asking more often only costs CPU
		id, err = w.node.Create(w.t.Context(), Match{Game: game, Name: name})
		if err == nil {
			got, err = Invoke(w.t.Context(), w.node.Node, id, manorNotes, struct{}{})
		}
		return slices.Equal(slices.Sorted(strings.SplitSeq(got, "|")), slices.Sorted(slices.Values(notes)))
	}) || id != w.ids[name] {
		w.t.Errorf("%s is match %s with %q, error %v; want %s with %q", name, id, got, err, w.ids[name], notes)
	}
}

// checkWorlds checks that the call and the transfer are completed once, and that the timer and the saves are kept.
func (w *manorWorld) checkWorlds() {
	w.want("manor", "hall", "0 gold", "hall of version 2", "5 from gate with 1", "why: because", "sent 11: <nil>")
	w.want("manor", "mill", "11 gold", "mill of version 2", "11 from hall with 0")
	w.want("manor", "gate", "0 gold", "gate of version 2", "sent 5: <nil>")
	w.want("booth", "fair", "0 gold", "fair of version 2", "rung")
	w.want("manor", "keep", "7 gold", "keep of version 1", "rung")
	for player, gold := range map[string]int32{"ada": 7, "bo": 11} {
		save, err := ReadSave[manorSave](w.t.Context(), w.node.Node, player, "manor")
		if save.Gold != gold || len(save.Padding) != game.MaxSave {
			w.t.Errorf("the save of %s has %d gold and %d bytes, error %v", player, save.Gold, len(save.Padding), err)
		}
	}
	if got := w.delivered(w.ids["hall"]); len(got) != 1 || got[0].Name != "added" {
		w.t.Errorf("the webhook got %+v of the hall", got)
	}
}

// restoreReleased restores the backup of v0.4.0 into a store, and returns the data folder.
func restoreReleased(t *testing.T, address string) string {
	archive, err := backup.Open(fourthRelease.path("backup.zip"))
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

func TestReleasedBackupOfWorlds(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		data := restoreReleased(t, address)
		simulate(t, 2, func(sim *simWorld) {
			openManors(sim, manorGames(2), data, address).checkWorlds()
		})
	})
}

// The file of a sleeping world also has its state from before the last version of the game.
func TestReleasedEarlierState(t *testing.T) {
	address := storetest.SQLite(t)
	data := restoreReleased(t, address)
	simulate(t, 2, func(sim *simWorld) {
		openManors(sim, manorGames(1), data, address).want("manor", "keep", "7 gold", "keep of version 1")
	})
}

func TestReleasedCheckpoints(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		sample, inSQLite := "postgres.sql", !store.IsPostgres(address)
		if inSQLite {
			sample = "players.db"
		}
		content, err := os.ReadFile(fourthRelease.path("worlds", sample))
		if err != nil {
			t.Fatal(err)
		}
		if !inSQLite {
			storetest.Exec(t, address, string(content))
		} else if err := os.WriteFile(address, content, 0o600); err != nil {
			t.Fatal(err)
		}
		simulate(t, 2, func(sim *simWorld) {
			w := openManors(sim, manorGames(2), "", address)
			w.checkWorlds()
			w.wantOutcomes(w.ids["marked"], "lost") // its owner's folder has only a marker
		})
	})
}

// A backup must not miss the store of a node that had it outside its folder.
func TestReleasedMarkOfAnotherStore(t *testing.T) {
	if !store.IsElsewhere(fourthRelease.path("worlds/1")) || store.IsElsewhere(fourthRelease.path("data")) {
		t.Error("the folders are not told apart")
	}
}
