package replays

import (
	"bytes"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/archive"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
)

// A restored world can give a number to a second player, and a survey may list only one of the two.
func TestTheCacheSkipsNoCheckOfAViewpoint(t *testing.T) {
	listed := func(epoch uint32, silent ...string) *survey {
		run := segment.Head{Epoch: epoch}
		view := segment.View{ID: "player-1", First: run.At(1), Last: run.At(60)}
		return &survey{match: "m", silent: silent, views: map[string]segment.View{view.ID: view}}
	}
	ref := archive.Ref{Epoch: 2, First: 1, Last: 60}
	secret, empty := []byte("a hand"), new(segment.Track).Encode()
	for _, id := range []string{"player-1", "screen-1"} {
		var s Service
		check := func(epoch uint32, want []byte) {
			t.Helper()
			if got, err := s.body(listed(epoch), id, ref, edition{}); err != nil || !bytes.Equal(got, want) {
				t.Errorf("%s of epoch %d gets %q, %v, want %q", id, epoch, got, err, want)
			}
		}
		check(1, empty) // which must not be cached
		_, _ = s.bodies.get(fmt.Sprintln("m", id, ref, edition{}), time.Minute, func() ([]byte, bool, error) {
			return secret, true, nil
		})
		check(2, secret)
		check(1, empty)
		check(3, empty)
		if _, err := s.body(listed(1, "b"), id, ref, edition{}); !errors.Is(err, vocab.ErrUnreachable) {
			t.Errorf("%s with a silent node: %v", id, err)
		}
	}
}
