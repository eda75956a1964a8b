package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/journal"
)

// These tests open the worlds that v0.5.0 stored; see testdata/b0b1f30e/README.md.

func (w *releasedWorlds) wantOrchardSave(player string, apples, grafts int32) {
	w.T.Helper()
	var save orchardSave[graftedTree]
	var err error
	if !w.Eventually(time.Minute, func() bool {
		time.Sleep(time.Second)
		save, err = cluster.ReadSave[orchardSave[graftedTree]](w.T.Context(), w.node.Node, player, "orchard")
		return save.Apples == apples && save.Tree.Grafts == grafts
	}) {
		w.T.Errorf("the save of %s is %+v, error %v; want %d apples and %d grafts", player, save, err, apples, grafts)
	}
}

// visit has a player write their save in a world, which also brings them their grants.
func (w *releasedWorlds) visit(world, player string) {
	playTally(w.DiskWorld, w.node, admit(w.DiskWorld, w.node, w.ids[world], player), "pick 0")
}

// checkOrchards continues the worlds with version 2 of the game, in a match format.
func checkOrchards(sim *simtest.World, data, address string, format journal.Format) *releasedWorlds {
	var deleted sync.Map
	w := fifthRelease.openWorlds(sim, data, address, 150*time.Second, func(c *cluster.Config) {
		c.Games, c.Services = append(tallyGames(), orchardGame(2)), orchardServices("asked again")
		c.ConfirmFormat = int(format)
		c.OnDelete = func(_ context.Context, _ *cluster.Node, ids []string) error {
			deleted.Store(ids[0], true)
			return nil
		}
	})
	w.want("orchard", "grove", "108 apples {1 4}", "scion: pippin", "bloomed", "gave bob 300: <nil>",
		"ripe after 5 minutes")
	w.want("orchard", "ruin", "2 apples {1 0}", "blighted")
	wantFields(w.DiskWorld, w.node, "/v1/boards/generous", `"player_id":"ann"`, `"points":3,`)

	// Each grant arrives once, wherever it was.
	if err := cluster.Give(w.T.Context(), w.node.Node, orchardCrate, "ann", 100, "delivered"); err != nil {
		w.T.Error(err)
	}
	w.visit("grove", "ann")
	w.visit("yard", "bob")
	w.visit("ruin", "cy")
	w.visit("ruin", "fay")
	w.wantOrchardSave("ann", 118, 5)
	w.wantOrchardSave("bob", 301, 0)
	w.wantOrchardSave("cy", 22, 0)
	w.wantOrchardSave("fay", 51, 0)
	if _, ok := deleted.Load("eve"); !ok {
		w.T.Error("the deletion was not followed up")
	}
	w.checkTimeline()
	w.checkHistory()
	return w
}

// checkTimeline compares the new event of the restored grove with the three like it that the release has left.
func (w *releasedWorlds) checkTimeline() {
	sums, count := map[string]bool{}, 0
	for _, b := range w.Delivered(w.ids["grove"]) {
		if string(b.Data) == "0" {
			sums[b.ID[strings.LastIndex(b.ID, "-"):]] = true
			count++
		}
	}
	if count != 4 || len(sums) != 1 {
		w.T.Errorf("%d events, whose ids end in %v", count, sums)
	}
}

// checkHistory reads every earlier state of the grove, and undoes the release's restore.
func (w *releasedWorlds) checkHistory() {
	path := "/v1/worlds/" + w.ids["grove"]
	var replaced any
	for _, e := range w.Operate(http.StatusOK, "GET", path+"/history", nil)["entries"].([]any) {
		e := e.(map[string]any)
		wantFields(w.DiskWorld, w.node, fmt.Sprint(path, "/history/", e["entry"], "/export"), `"Apples":`)
		if e["reason"] == "replaced" {
			replaced = e["entry"]
		}
	}
	w.Operate(http.StatusOK, "POST", path+"/restore", map[string]any{"entry": replaced})
	w.want("orchard", "grove", "17 apples {1 0}")
}

func TestSimReleasedBackupOfOrchards(t *testing.T) {
	for _, format := range []journal.Format{journal.Previous, journal.Latest()} {
		storetest.Both(t, func(t *testing.T, address string) {
			data := fifthRelease.restore(t, address)
			simtest.Run(t, 2, func(sim *simtest.World) { checkOrchards(sim, data, address, format) })
		})
	}
}

func TestSimReleasedCheckpointsOfOrchards(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		fifthRelease.loadDatabase(t, address)
		simtest.Run(t, 2, func(sim *simtest.World) {
			w := checkOrchards(sim, "", address, journal.Latest())
			if got := w.Delivered(w.ids["lost"]); len(got) != 1 || got[0].ID != "lost-"+w.ids["lost"] {
				t.Errorf("the webhook got %+v of the lost match", got)
			}
		})
	})
}

func (w *releasedWorlds) importExport(file, name string) {
	export, err := os.ReadFile(fifthRelease.path(file))
	if err != nil {
		w.T.Fatal(err)
	}
	got := w.Operate(http.StatusOK, "POST", "/v1/worlds/import?name="+name, json.RawMessage(export))
	w.ids[name] = fmt.Sprint(got["match_id"])
}

// Version 1 keeps what version 2 has put into a save, and may import that version's world.
func TestSimReleasedRollbackAndExports(t *testing.T) {
	address := storetest.SQLite(t)
	data := fifthRelease.restore(t, address)
	simtest.Run(t, 2, func(sim *simtest.World) {
		version := uint32(1)
		w := fifthRelease.openWorlds(sim, data, address, 0, func(c *cluster.Config) {
			c.Games, c.Services = append(tallyGames(), orchardGame(version)), orchardServices("asked again")
		})
		playTally(w.DiskWorld, w.node, admit(w.DiskWorld, w.node, w.ids["yard"], "ann"), "pick 1", "pick 1")
		w.wantOrchardSave("ann", 120, 5)
		w.importExport("grove.json", "copy")
		w.want("orchard", "copy", "107 apples {1}")

		version = 2
		w.node = w.Boot(w.ShutDown(0, w.node)[0])
		w.importExport("ruin.json", "rebuilt")
		w.want("orchard", "rebuilt", "2 apples {1 0}", "blighted")
	})
}
