package cluster

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/backup"
	"github.com/overtime-server/overtime/cluster/internal/disk"
	"github.com/overtime-server/overtime/game"
)

// slowFile is a destination whose every write takes a second.
type slowFile struct{ file *os.File }

func (f slowFile) Write(b []byte) (int, error) {
	time.Sleep(time.Second)
	return f.file.Write(b)
}

// backUp writes the backup of a node, and returns a function that restores it to a new folder and a store.
func (w *realmWorld) backUp(n backup.Node) (restore func(store string) (data string)) {
	must := func(err error) {
		if err != nil {
			w.t.Fatal(err)
		}
	}
	f, err := os.Create(filepath.Join(w.t.TempDir(), "backup.zip"))
	must(err)
	defer f.Close()
	_, err = backup.Write(context.Background(), slowFile{f}, n, "test")
	must(err)
	return func(store string) string {
		a, err := backup.Open(f.Name())
		must(err)
		defer a.Close()
		to := backup.Node{Data: w.t.TempDir(), Store: store}
		_, err = a.Restore(context.Background(), to)
		must(err)
		return to.Data
	}
}

// restoreAll kills all nodes, and starts others from backups, of which the last has the store.
func (w *realmWorld) restoreAll(backups ...func(store string) string) {
	w.crash(w.alive()...)
	w.store = filepath.Join(w.t.TempDir(), "players.db")
	var folders []string
	for _, restore := range backups {
		folders = append(folders, restore(w.store))
	}
	for _, data := range folders {
		w.boot(data)
	}
}

// checkRestoredGold is checkGold for a run in which gifts were undone.
func (w *realmWorld) checkRestoredGold(run goldRun) {
	run.surplus += run.giftsGone
	w.checkGold(run, nil)
}

func TestSimGoldThroughABackup(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		w.games = []game.Def{realmRules(true).Game()}
		w.redeploy(time.Second)
		w.checkRestoredGold(w.moveGold(func() {
			time.Sleep(w.upTo(10 * time.Second))
			var backups []func(string) string
			for i, n := range w.alive() {
				from := backup.Node{Data: n.cfg.Data}
				if i == len(w.alive())-1 {
					from.Store = w.store
				}
				backups = append(backups, w.backUp(from))
			}
			w.restoreAll(backups...)
			w.endure(time.Minute)
		}))
	})
}

// Opening the files of a large folder takes time, in which worlds go on, sleep, wake and are created.
func TestSimGoldWaitsAtTheBarrier(t *testing.T) {
	seeds(t, 2, func(sim *simWorld) {
		w := sim.openRealm(true, true)
		data := w.boot("").cfg.Data
		w.checkRestoredGold(w.moveGold(func() {
			time.Sleep(w.upTo(10 * time.Second))
			open, err := disk.CloseBarrier(context.Background(), data)
			if err != nil {
				w.t.Fatal(err)
			}
			defer open()
			copied := w.backup(data)
			files, _ := filepath.Glob(filepath.Join(copied, "matches", "*.match"))
			for _, file := range files { // each is taken later than the one before
				time.Sleep(2 * time.Second)
				later, _ := os.ReadFile(filepath.Join(data, "matches", filepath.Base(file)))
				if err := os.WriteFile(file, later, 0o600); err != nil {
					w.t.Fatal(err)
				}
			}
			time.Sleep(2 * time.Second)
			restore := w.backUp(backup.Node{Store: w.store})
			w.restoreAll(func(store string) string { restore(store); return copied })
		}))
	})
}
