package results

import (
	"encoding/json"
	"time"
)

// maxWaitingEvents is how many deliveries may wait before events are dropped, so that they never displace a result.
const maxWaitingEvents = maxWaiting * 8 / 10

// SpoolEvent delivers an event of a match, and returns when it is in the spool. Unlike a result, it is kept by this
// node only.
func (s *Store) SpoolEvent(e Event) { s.spoolEvent(e, func() {}) }

func (s *Store) spoolEvent(e Event, settled func()) {
	w := s.hook
	if w == nil {
		settled()
		return
	}
	w.mu.Lock()
	full := w.list.pending() >= maxWaitingEvents
	say := full && w.troubles.news(time.Now(), "events dropped")
	w.mu.Unlock()
	if say {
		w.log.Error("game events dropped: the webhook queue is full", "limit", maxWaitingEvents)
	}
	if full {
		w.dropped.Add(1)
		settled()
		return
	}
	body, _ := json.Marshal(e) // its data was validated
	w.enqueue(body, copyOf{event: e.Match, settled: settled})
}

// eventOf describes a stored event or report. It returns the zero value for a result.
func eventOf(stored []byte) copyOf {
	var d struct {
		Type   string `json:"type"`
		Match  string `json:"match_id"`
		Report struct {
			Match string `json:"match_id"`
		} `json:"report"`
	}
	switch err := json.Unmarshal(stored, &d); {
	case err == nil && d.Type == "event":
		return copyOf{event: d.Match}
	case err == nil && d.Type == reportType:
		return copyOf{event: d.Report.Match, report: true}
	}
	return copyOf{}
}
