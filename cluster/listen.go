package cluster

import (
	"context"
	"net"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/listener"
	"github.com/overtime-server/overtime/cluster/internal/progress"
	"github.com/overtime-server/overtime/cluster/member"
	"github.com/overtime-server/overtime/netcode"
)

// network is how a node listens, dials and is woken. The zero value of a field means the machine's.
type network struct {
	listen func(network, addr string) (net.Listener, error)
	dial   func(ctx context.Context, network, addr string) (net.Conn, error)
	gossip func(*member.Config)  // gives membership another transport
	alarm  func() *netcode.Alarm // wakes the process for ticks; nil where the system has none
	files  uint64                // that the process may have open
	store  progress.Route        // stands between the node and its database; nil: nothing does
	frozen func()                // blocks while a simulation has the process stopped; nil: none does
	id     string                // of the node; "": a random one

	wall func() time.Time // the node's clock, as far as games see it
	// ahead says how far overtime dev has put the games' clock ahead: at once, and after each jump. It may be nil.
	ahead <-chan time.Duration
}

// dialNode connects to another node.
func (w network) dialNode(ctx context.Context, network, addr string) (net.Conn, error) {
	c, err := w.dial(ctx, network, addr)
	if _, tcp := c.(*net.TCPConn); tcp && err == nil {
		c = netcode.WrapNodeConn(c)
	}
	return c, err
}

func (w network) withDefaults() network {
	if w.listen == nil {
		w.listen = net.Listen
	}
	if w.dial == nil {
		w.dial = new(net.Dialer).DialContext
	}
	if w.gossip == nil {
		w.gossip = func(*member.Config) {}
	}
	if w.alarm == nil {
		w.alarm = func() *netcode.Alarm {
			a, err := netcode.NewAlarm()
			if err != nil {
				return nil
			}
			return a
		}
	}
	if w.files == 0 {
		w.files = listener.OpenFiles()
	}
	return w
}
