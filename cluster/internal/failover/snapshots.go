package failover

import (
	"errors"
	"net"
	"time"

	"github.com/overtime-server/overtime/cluster/link"
	"github.com/overtime-server/overtime/cluster/replica"
)

const (
	transferTime    = 10 * time.Second // for one snapshot
	transfersAtOnce = 4
)

// snapshotKind is the kind of connection that carries one state.
const snapshotKind = "snapshot"

// Stream takes a state over a connection of its own. It runs in a goroutine of the links.
func (f *Failover) Stream(from, kind string, c net.Conn) {
	defer c.Close()
	if kind != snapshotKind {
		return
	}
	_ = c.SetDeadline(time.Now().Add(2 * transferTime)) // the sender has given up by then
	b, err := replica.ReadSnapshot(c, 0)
	if err != nil {
		f.log.Warn("cannot receive snapshot", "node", from, "err", err)
		return
	}
	snap, err := replica.ParseSnapshot(b)
	if err != nil {
		f.log.Warn("cannot receive snapshot", "node", from, "err", err)
		return
	}
	if g := f.get([]byte(snap.Match)); g != nil && !g.inbox.put(event{kind: eventSnapshot, from: from, snap: snap}) {
		f.dropped.Add(1) // the owner sends another one when it hears nothing
	}
}

// sendSnapshot sends a state to a follower. A node that is out of reach when its turn comes gets nothing: others would wait for the attempt.
func (f *Failover) sendSnapshot(g *group, peer string, snapshot []byte) {
	f.peers.Go(func() {
		f.transfers <- struct{}{}
		defer func() { <-f.transfers }()
		err := link.ErrDown
		if f.peers.Linked(peer) {
			err = f.transfer(peer, snapshot)
		}
		if err != nil {
			f.log.Warn("cannot send snapshot", "match", g.match, "node", peer, "err", err)
			g.inbox.put(event{kind: eventSnapshotFailed, from: peer})
		}
	})
}

func (f *Failover) transfer(peer string, snapshot []byte) error {
	ctx, cancel := f.peers.Within(transferTime)
	defer cancel()
	c, err := f.peers.Links().Open(ctx, peer, snapshotKind)
	if err != nil {
		return err
	}
	stop := closeWith(ctx, c)
	_, err = c.Write(snapshot)
	stop()
	return errors.Join(err, c.Close())
}
