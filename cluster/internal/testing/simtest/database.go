package simtest

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// RewindLoss is what a database has lost, and no running match has.
type RewindLoss struct {
	Saves  []struct{ Lost, Left []byte } // as they were just before the rewind, and as they are after it
	Worlds []string                      // that do not run, and whose rows have gone back
}

// GoBack lets the database fail over to a replica that lacks all that is written while lag runs. It returns what that
// costs the worlds, and the saves of some players. No other fault may be in force.
func (w *RealmWorld) GoBack(saveName string, players []string, lag func()) (loss RewindLoss) {
	ctx := context.Background()
	db, err := store.OpenAsIs(w.Store)
	if err != nil {
		w.T.Fatal(err)
	}
	defer db.Close()
	rewind := storetest.Mark(w.T, w.Store)
	lag()
	w.SetDatabase(func() { w.Outage = true })
	defer w.SetDatabase(func() { w.Outage = false })
	w.Endure(3 * time.Second)

	saves, safe := map[string][]byte{}, map[string]bool{}
	for _, id := range players {
		stored, _ := db.Saved(ctx, id, saveName)
		saves[id] = stored.Data
		_, safe[id] = w.saveOnNodes(db, id, saveName)
	}
	all := store.MatchQuery{Worlds: true, Limit: 1000}
	worlds, _ := db.ListMatches(ctx, all)
	rewind()
	for _, id := range players {
		stored, _ := db.Saved(ctx, id, saveName)
		if pending, found := w.saveOnNodes(db, id, saveName); found {
			stored.Data = pending
		}
		if !safe[id] && !bytes.Equal(stored.Data, saves[id]) {
			loss.Saves = append(loss.Saves, struct{ Lost, Left []byte }{saves[id], stored.Data})
		}
	}
	left, _ := db.ListMatches(ctx, all)
	for _, x := range worlds {
		same := func(y store.Match) bool { return y.ID == x.ID && y.FencingToken == x.FencingToken && y.Tick == x.Tick }
		runs := func(n *Node) bool { return n.Host.Get(x.ID) != nil }
		if !slices.ContainsFunc(left, same) && !slices.ContainsFunc(w.Alive(), runs) {
			loss.Worlds = append(loss.Worlds, x.ID)
		}
	}
	return loss
}

// saveOnNodes reports whether a running match has a lease that can write a player's save: one that the database
// has, or has lost. It returns the pending save of the newest such lease, if there is one.
func (w *RealmWorld) saveOnNodes(db *store.Store, player, saveName string) (pending []byte, found bool) {
	ctx := context.Background()
	holders, _ := db.Holders(ctx, player, saveName)
	var newest uint64
	for _, n := range w.Alive() {
		for _, m := range n.Host.All() {
			i := m.Info()
			saves := slices.Clone(i.Pending.Saves)
			for k, id := range i.Present {
				saves = append(saves, loop.Save{ID: id, Lease: i.Leases[k]})
			}
			for _, x := range saves {
				if x.ID != player || x.Lease <= newest {
					continue
				}
				lease := store.Lease{Match: i.ID, Lease: int64(x.Lease)}
				ended, _ := db.HasEnded(ctx, player, saveName, lease)
				if slices.Contains(holders.Leases, lease) || m.Config().World && !ended {
					data, _ := journal.SplitSave(x.Data)
					pending, newest = []byte(data), x.Lease
				}
			}
		}
	}
	return pending, newest != 0
}
