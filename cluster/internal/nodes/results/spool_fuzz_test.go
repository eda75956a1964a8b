package results

import (
	"encoding/json"
	"testing"
)

// A file of the webhook's spool is either unreadable, or is delivered as JSON without the idempotency key.
func FuzzSpoolFile(f *testing.F) {
	stored, _ := json.Marshal(newDocument(Result{Key: []byte("key")}))
	f.Add(stored)
	f.Add([]byte(`{"id":"e1","type":"event","match_id":"m"}`))
	f.Fuzz(func(t *testing.T, stored []byte) {
		if eventOf(stored).event != "" && !json.Valid(stored) {
			t.Error("an event that is not JSON")
		}
		id, body, err := outgoing(stored)
		if err != nil {
			return
		}
		var sent document
		if err := json.Unmarshal(body, &sent); err != nil || sent.Key != nil || sent.DeliveryID != id {
			t.Errorf("%s is sent as %s: %v", id, body, err)
		}
	})
}
