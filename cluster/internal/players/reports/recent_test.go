package reports

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

func TestRecentIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m recent
		for i := range maxRecent + 1 {
			added, evicted := m.add(store.Report{ID: fmt.Sprint(i), Created: time.Now().UnixMilli()})
			if !added || evicted != (i == maxRecent) {
				t.Fatalf("report %d: added %t, evicted %t", i, added, evicted)
			}
			time.Sleep(time.Second)
		}
		all := store.ReportQuery{Limit: 2 * maxRecent}
		if list := m.find(all); len(list) != maxRecent || list[maxRecent-1].ID != "1" {
			t.Errorf("%d reports are kept", len(list))
		}
		if time.Sleep(store.ReportLife); len(m.find(all)) > 0 {
			t.Error("reports do not expire")
		}
	})
}
