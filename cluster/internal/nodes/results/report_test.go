package results

import (
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
)

func TestReportsMakeRoomForResults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		down := &receiver{t: t, got: map[string]int{}, answer: func(string, int) (int, error) {
			return 0, errors.New("connection refused")
		}}
		dir := t.TempDir()
		w := openHook(t, dir, down)
		w.add(match("first"), "")
		w.addReport("1", "m", map[string]string{"match_id": "m"})
		w.close()

		w = openHook(t, dir, down)
		defer w.close()
		synctest.Wait()
		var old Result // as v0.6.0 reads the spool
		body, err := w.spool.Get(spoolName(2))
		if err != nil || json.Unmarshal(body, &old) != nil || old.ID != "" || w.matchOf(2) != "m" {
			t.Errorf("the spool has %s, %v", body, err)
		}
		if list := w.unreplicated(func(string) bool { return false }, 10); !slices.Equal(list, []uint64{1}) {
			t.Errorf("other nodes are to keep %v", list)
		}
		w.mu.Lock()
		w.list.most = 2
		w.mu.Unlock()
		w.add(match("second"), "")
		synctest.Wait()
		if c := w.counters(); c.Pending != 2 || c.Dropped != 1 || w.matchOf(1) != "first" || w.matchOf(3) != "second" {
			t.Errorf("after the overflow: %+v", c)
		}

		w.mu.Lock()
		for i := range uint64(maxWaitingReports) {
			w.also[100+i] = copyOf{event: "m", report: true}
		}
		w.mu.Unlock()
		if w.addReport("2", "m", nil); w.counters().Dropped != 2 || w.matchOf(1) != "first" {
			t.Errorf("at the limit of reports: %+v", w.counters())
		}
	})
}
