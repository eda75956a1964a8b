package peers

import (
	"errors"
	"fmt"
	"testing"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/memory"
	"github.com/overtime-server/overtime/cluster/internal/nodes/link"
)

func TestCausesCrossCalls(t *testing.T) {
	short := fmt.Errorf("%w: %w", admin.ErrFull, memory.ErrShort)
	for _, c := range []struct {
		err, kind error
		code      string
		short     bool
	}{
		{short, admin.ErrFull, "full/memory", true},
		{admin.ErrFull, admin.ErrFull, "full", false},
		{Unavailable("no node can take it: %v", short), admin.ErrUnreachable, "unreachable/memory", true},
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
