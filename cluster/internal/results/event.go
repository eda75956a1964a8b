package results

import (
	"encoding/json"
	"time"
)

// maxWaitingEvents is how many deliveries may wait before events are dropped, so that they never displace a result.
const maxWaitingEvents = maxWaiting * 8 / 10

// Event delivers an event of a match, and returns when it is in the spool. body is JSON with an "id" and the "type"
// "event". Unlike a result, it is kept by this node only.
func (s *Store) Event(match string, body []byte) {
	w := s.hook
	if w == nil {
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
		return
	}
	w.enqueue(body, copyOf{event: match})
}

// eventOf returns the match of a stored event, or "" for a result.
func eventOf(stored []byte) string {
	var d struct {
		Type  string `json:"type"`
		Match string `json:"match_id"`
	}
	if json.Unmarshal(stored, &d) != nil || d.Type != "event" {
		return ""
	}
	return d.Match
}

// ForgottenUntil returns a time up to which results may have been dropped for lack of room, or the zero time.
func (s *Store) ForgottenUntil() time.Time {
	r := &s.recent
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range r.order {
		if m := r.byID[id]; !m.Unused && r.count[0] >= keepRecent {
			return m.Ended
		}
	}
	return time.Time{}
}
