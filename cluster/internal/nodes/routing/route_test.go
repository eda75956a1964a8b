package routing

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// A player who was offline when a match ended is sent to its last owner, which has the result for them.
func TestRouteOfAnEndedMatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScribes(t, 3)
		defer func() {
			close(s.stop)
			s.work.Wait()
			for _, x := range s.list[1:] {
				x.peers.Close()
			}
			time.Sleep(20 * time.Second)
		}()
		owner, other := s.list[0], s.list[1]
		time.Sleep(5 * time.Second)
		owner.Announce(directory.Record{Match: "m", Epoch: 1})
		owner.End("m")
		time.Sleep(time.Second)
		if node, err := other.Route(t.Context(), "m", 1); node != owner.self || err != nil {
			t.Errorf("another node routes to %q, %v", node, err)
		}
		if _, err := owner.Route(t.Context(), "m", 1); !errors.Is(err, vocab.ErrNotFound) {
			t.Errorf("the owner says %v", err)
		}
		owner.peers.Close()
		time.Sleep(20 * time.Second)
		if _, err := other.Route(t.Context(), "m", 1); !errors.Is(err, vocab.ErrNotFound) {
			t.Errorf("with the owner gone: %v", err)
		}
	})
}
