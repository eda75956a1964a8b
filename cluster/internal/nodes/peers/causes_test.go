package peers

import (
	"errors"
	"fmt"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/base/memory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/link"
)

func TestCausesCrossCalls(t *testing.T) {
	short := fmt.Errorf("%w: %w", vocab.ErrFull, memory.ErrShort)
	for _, c := range []struct {
		err, kind error
		code      string
		short     bool
	}{
		{short, vocab.ErrFull, "full/memory", true},
		{vocab.ErrFull, vocab.ErrFull, "full", false},
		{Unavailable("no node can take it: %v", short), vocab.ErrUnreachable, "unreachable/memory", true},
		{Refusal("your robot has not enough memory"), ErrRefused, "refused", false},
	} {
		sent := asCallError(c.err)
		got := fromCallError("other", sent)
		if sent.(*link.Error).Code != c.code || !errors.Is(got, c.kind) || memory.IsShort(got) != c.short ||
			got.Error() != c.err.Error() {
			t.Errorf("%+v: sent as %v, read as %#v", c, sent, got)
		}
	}
}
