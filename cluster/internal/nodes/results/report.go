package results

import (
	"encoding/json"
	"time"
)

const (
	reportType        = "report"
	maxWaitingReports = maxWaiting / 10
)

// reportDocument is the body of the request, and is stored. It has no match_id of its own, so that no receiver takes
// it for a result.
type reportDocument struct {
	ID     string `json:"id"` // the same in every repeat
	Type   string `json:"type"`
	Report any    `json:"report"`
}

// SpoolReport delivers a player's report, whose JSON must have a match_id, and returns when it is in the spool. Like an
// event, it is kept by this node only. If the queue is full, it is dropped, counted and logged.
func (s *Store) SpoolReport(id, match string, report any) { s.hook.addReport(id, match, report) }

func (w *webhook) addReport(id, match string, report any) {
	if w == nil {
		return
	}
	w.mu.Lock()
	reports := 0
	for _, x := range w.also {
		if x.report {
			reports++
		}
	}
	full := reports >= maxWaitingReports || w.list.pending() >= maxWaitingEvents
	w.mu.Unlock()
	body, err := json.Marshal(reportDocument{"report-" + id, reportType, report})
	if full || err != nil {
		w.dropReport()
		return
	}
	w.enqueue(body, copyOf{event: match, report: true})
}

// makeRoomLocked takes the oldest report out of a full queue, and returns its number; 0 if it takes none.
func (w *webhook) makeRoomLocked() uint64 {
	if len(w.list.wait) < w.list.most {
		return 0
	}
	for _, x := range w.list.wait {
		if w.also[x.seq].report {
			w.list.take(x.seq)
			return x.seq
		}
	}
	return 0
}

func (w *webhook) dropReport() {
	w.dropped.Add(1)
	w.mu.Lock()
	say := w.troubles.news(time.Now(), "reports dropped")
	w.mu.Unlock()
	if say {
		w.log.Error("reports not posted: the webhook queue is full; GET /v1/reports still lists them")
	}
}
