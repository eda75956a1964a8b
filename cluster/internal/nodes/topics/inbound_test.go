package topics

import (
	"testing"
	"testing/synctest"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

func TestARequestThatWasOvertakenIsDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := peers.New(peers.Config{ID: "n1"})
		defer p.Close()
		b := New(p, nil)
		for _, c := range []struct {
			from         string
			number, late uint64
		}{{"n2", 2, 0}, {"n2", 1, 1}, {"n3", 1, 1}, {"n2", 3, 1}} {
			request := publishRequest{c.number, []publication{{Topic: "chat", Data: []byte("1")}}}
			if _, err := b.handlePublish(t.Context(), c.from, request); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			if late := b.Counters().Dropped["late"]; late != c.late {
				t.Errorf("after request %d of %s, %d are late, want %d", c.number, c.from, late, c.late)
			}
		}
	})
}
