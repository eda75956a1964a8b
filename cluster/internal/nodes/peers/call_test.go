package peers

import (
	"errors"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// A node of another version that asks for what this one does not do goes on to the next, or has its caller come again: 503, not 500.
func TestMethodOfAnotherVersion(t *testing.T) {
	_, err := new(Peers).served(t.Context(), "other", "create_once", nil)
	if err = fromCallError("this", err); !errors.Is(err, vocab.ErrUnreachable) {
		t.Errorf("%v", err)
	}
}
