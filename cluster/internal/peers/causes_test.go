package peers

import (
	"errors"
	"fmt"
	"testing"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/memory"
	"github.com/overtime-server/overtime/cluster/link"
	"github.com/overtime-server/overtime/cluster/member"
	"github.com/overtime-server/overtime/game/journal"
)

func TestCausesCrossCalls(t *testing.T) {
	p := New(Config{ID: "self"})
	p.Observe(member.View{Nodes: []member.Node{
		{ID: "new", Meta: member.Meta{Format: uint8(journal.Format8)}},
		{ID: "old", Meta: member.Meta{Format: uint8(journal.Format7)}},
	}})
	short := fmt.Errorf("%w: %w", admin.ErrFull, memory.ErrShort)
	for _, c := range []struct {
		node      string
		err, kind error
		code      string
		short     bool
	}{
		{"new", short, admin.ErrFull, "full/memory", true},
		{"old", short, admin.ErrFull, "full", true},
		{"old", admin.ErrFull, admin.ErrFull, "full", false},
		{"new", Unavailable("no node can take it: %v", short), admin.ErrUnreachable, "unreachable/memory", true},
		{"new", Refusal("your robot has not enough memory"), ErrRefused, "refused", false},
	} {
		sent := p.errorFor(c.node, asCallError(c.err))
		got := FromCallError(c.node, p.errorFrom(c.node, sent))
		if sent.(*link.Error).Code != c.code || !errors.Is(got, c.kind) || memory.IsShort(got) != c.short ||
			got.Error() != c.err.Error() {
			t.Errorf("%+v: sent as %v, read as %#v", c, sent, got)
		}
	}
}
