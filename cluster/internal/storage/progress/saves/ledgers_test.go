package saves

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// One save has paid for the second and the third of four grants, of which only some are synced.
func TestNoPaymentIsSpooledWithoutItsGrant(t *testing.T) {
	paid := store.LedgerGrant{Payers: []int{0}}
	l := &store.Ledger{Saves: []*store.Save{{}}, Grants: []store.LedgerGrant{{}, paid, paid, {}}}
	for synced, want := range [][2]int{{0, 0}, {0, 1}, {0, 1}, {1, 3}, {1, 4}} {
		if got := firstGrants(l, synced); [2]int{len(got.Saves), len(got.Grants)} != want {
			t.Errorf("%d synced: %d saves and %d grants, want %v", synced, len(got.Saves), len(got.Grants), want)
		}
	}
}

func TestSlowSpooledGrantGetsMoreTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var added []int64
		s, _ := Open(nil, Config{AddGrant: func(_ context.Context, timeout time.Duration, x store.Sending) error {
			if x.ID == 1 && timeout <= database.Timeout {
				time.Sleep(timeout)
				return database.ErrDown
			}
			added = append(added, x.ID)
			return nil
		}})
		l := store.Ledger{Grants: make([]store.LedgerGrant, 2)}
		l.Grants[1].ID = 1
		_, err := s.spool.put(write{Ledger: &spooledLedger{Ledger: l}})
		for range 2 {
			s.drainAtOnce(t.Context(), s.spool.all())
		}
		if err != nil || s.Spooling() || !slices.Equal(added, []int64{0, 1}) {
			t.Errorf("added %v, %v; spooling: %t", added, err, s.Spooling())
		}
	})
}
