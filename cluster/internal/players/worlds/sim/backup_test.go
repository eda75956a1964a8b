package sim

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/storage/backup"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// slowFile is a destination whose every write takes a second.
type slowFile struct{ file *os.File }

func (f slowFile) Write(b []byte) (int, error) {
	time.Sleep(time.Second)
	return f.file.Write(b)
}

// backUp writes the backup of a node, and returns a function that restores it to a new folder and a store.
func backUp(w *simtest.RealmWorld, n backup.Node) (restore func(store string) (data string)) {
	must := func(err error) {
		if err != nil {
			w.T.Fatal(err)
		}
	}
	f, err := os.Create(filepath.Join(w.T.TempDir(), "backup.zip"))
	must(err)
	defer f.Close()
	_, err = backup.Write(context.Background(), slowFile{f}, n, "test")
	must(err)
	return func(store string) string {
		a, err := backup.Open(f.Name())
		must(err)
		defer a.Close()
		to := backup.Node{Data: w.T.TempDir(), Store: store}
		_, err = a.Restore(context.Background(), to)
		must(err)
		return to.Data
	}
}

// restoreAll kills all nodes, and starts others from backups, of which the last has the store.
func restoreAll(w *simtest.RealmWorld, backups ...func(store string) string) {
	w.Crash(w.Alive()...)
	w.Store = filepath.Join(w.T.TempDir(), "players.db")
	var folders []string
	for _, restore := range backups {
		folders = append(folders, restore(w.Store))
	}
	for _, data := range folders {
		w.Boot(data)
	}
}

// checkRestoredGold is checkGold for a run in which gifts were undone.
func checkRestoredGold(w *simtest.RealmWorld, run simtest.GoldRun) {
	run.Surplus += run.GiftsGone
	w.CheckGold(run, nil)
}

func TestSimGoldThroughABackup(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		w.Games = []game.Def{simtest.RealmRules(true).Game()}
		w.Redeploy(time.Second)
		checkRestoredGold(w, w.MoveGold(func() {
			time.Sleep(w.UpTo(10 * time.Second))
			var backups []func(string) string
			for i, n := range w.Alive() {
				from := backup.Node{Data: n.Config.Data}
				if i == len(w.Alive())-1 {
					from.Store = w.Store
				}
				backups = append(backups, backUp(w, from))
			}
			restoreAll(w, backups...)
			w.Endure(time.Minute)
		}))
	})
}

// Opening the files of a large folder takes time, in which worlds go on, sleep, wake and are created.
func TestSimGoldWaitsAtTheBarrier(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(sim *simtest.World) {
		w := sim.OpenRealm(true, true)
		data := w.Boot("").Config.Data
		checkRestoredGold(w, w.MoveGold(func() {
			time.Sleep(w.UpTo(10 * time.Second))
			open, err := disk.CloseBarrier(context.Background(), data)
			if err != nil {
				w.T.Fatal(err)
			}
			defer open()
			copied := w.Backup(data)
			files, _ := filepath.Glob(filepath.Join(copied, "matches", "*.match"))
			for _, file := range files { // each is taken later than the one before
				time.Sleep(2 * time.Second)
				later, _ := os.ReadFile(filepath.Join(data, "matches", filepath.Base(file)))
				if err := os.WriteFile(file, later, 0o600); err != nil {
					w.T.Fatal(err)
				}
			}
			time.Sleep(2 * time.Second)
			restore := backUp(w, backup.Node{Store: w.Store})
			restoreAll(w, func(store string) string { restore(store); return copied })
		}))
	})
}
