package peers

import (
	"context"
	"io"
	"log/slog"
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/link"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
)

// A refused dial proves that a process has ended only where its end of the link said so first: a firewall that comes in between refuses dials, too.
func TestSilenceIsNoProof(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := New(Config{ID: "a", Probe: true, Log: slog.New(slog.DiscardHandler), Dial: func(context.Context, string, string) (net.Conn, error) {
			return nil, &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
		}})
		defer p.Close()
		p.Observe(member.View{Nodes: []member.Node{{ID: "a", State: member.Alive}, {ID: "b", State: member.Alive}}})
		for _, c := range []struct {
			why  error
			want Status
		}{
			{link.ErrIdle, Alive},
			{io.EOF, Exited},
			{&net.OpError{Op: "read", Err: syscall.ECONNRESET}, Exited},
			{link.ErrSilence, Unreachable},
			{link.ErrSlow, Unreachable},
			{&net.OpError{Op: "read", Err: syscall.ETIMEDOUT}, Unreachable},
		} {
			p.linkUp("b")
			p.linkDown("b", c.why)
			time.Sleep(time.Second)
			if got := p.Status("b"); got != c.want {
				t.Errorf("%v: the node is %s, want %s", c.why, got, c.want)
			}
		}
	})
}
