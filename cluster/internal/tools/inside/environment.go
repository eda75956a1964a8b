package inside

import (
	"context"
	"net"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/listener"
	"github.com/overtime-server/overtime/cluster/internal/base/memory"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

// Environment is what a node takes from its machine, and what tests and overtime dev replace. The zero value of a field
// means the real thing. It must not change once the node has started.
type Environment struct {
	ID string // of the node; "": a random one

	Listen    func(network, addr string) (net.Listener, error)
	Dial      func(ctx context.Context, network, addr string) (net.Conn, error)
	Gossip    func(*member.Config) // gives membership another transport
	Webhook   http.RoundTripper
	OpenFiles uint64 // that the process may have

	// Heap is the memory that the node watches. With its own Listen, the default is none, so that no simulation depends
	// on the memory of the process.
	Heap memory.Heap
	// Cores and CPU are those of scheduler.Config. Likewise, their default with its own Listen is none.
	Cores float64
	CPU   loop.CPUMeter

	Create     func(path string) (disk.File, error) // of the files in the data folder
	Store      database.Route                       // stands between the node and its database
	SharedFile bool                                 // the nodes share an SQLite file

	Alarm      func() *netcode.Alarm // wakes the process for ticks; returns nil where the system has none
	Wall       func() time.Time      // the node's clock, as far as games see it
	SleepAfter time.Duration         // for which a match without players stays awake
	// Ahead says how far overtime dev has put the games' clock ahead: at once, and after each jump.
	Ahead <-chan time.Duration

	NoAllowance bool // state differences have the limits between zones everywhere

	Frozen func() // blocks while a simulation has the process stopped
	Moved  func() // is called when a stop has migrated the matches

	Receiving func(kind uint8) // is called before the node takes a one-way message of another

	BrokenLine func(error) // see controller.Config
}

// DialNode connects to another node.
func (e Environment) DialNode(ctx context.Context, network, addr string) (net.Conn, error) {
	c, err := e.Dial(ctx, network, addr)
	if _, tcp := c.(*net.TCPConn); tcp && err == nil {
		c = netcode.WrapNodeConn(c)
	}
	return c, err
}

// WithDefaults fills in the fields that a node uses without checking for zero.
func (e Environment) WithDefaults() Environment {
	if e.Heap == nil && e.Listen == nil {
		e.Heap = memory.Process(netcode.SystemMemory, netcode.ChildrenMemory)
	}
	if e.Cores == 0 && e.Listen == nil {
		e.Cores, e.CPU = netcode.SystemCPU()
	}
	if e.Listen == nil {
		e.Listen = net.Listen
	}
	if e.Dial == nil {
		e.Dial = new(net.Dialer).DialContext
	}
	if e.Gossip == nil {
		e.Gossip = func(*member.Config) {}
	}
	if e.Alarm == nil {
		e.Alarm = func() *netcode.Alarm {
			a, err := netcode.NewAlarm()
			if err != nil {
				return nil
			}
			return a
		}
	}
	if e.OpenFiles == 0 {
		e.OpenFiles = listener.OpenFiles()
	}
	return e
}
