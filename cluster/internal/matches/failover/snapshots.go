package failover

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
	"github.com/overtime-server/overtime/cluster/internal/nodes/link"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

const (
	transferTime    = 10 * time.Second // for one snapshot
	transfersAtOnce = 4

	// A small snapshot is sent over the link: a connection of its own costs a TLS handshake on both nodes.
	smallSnapshot = 64 << 10 // bytes
	callsAtOnce   = 16
)

// snapshotKind names the kind of connection that carries one state.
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
	f.receiveSnapshot(from, b)
}

// handleSnapshot takes a state that was sent over the link.
func (f *Failover) handleSnapshot(_ context.Context, from string, snapshot []byte) (peers.Nothing, error) {
	f.receiveSnapshot(from, snapshot)
	return peers.Nothing{}, nil
}

// receiveSnapshot hands a state to its match's group.
func (f *Failover) receiveSnapshot(from string, b []byte) {
	snap, err := replica.ParseSnapshot(b)
	if err != nil {
		f.log.Warn("cannot receive snapshot", "node", from, "err", err)
		return
	}
	if g := f.get([]byte(snap.Match)); g != nil && !g.inbox.put(event{kind: eventSnapshot, from: from, snap: snap}) {
		f.dropped.Add(1) // the owner sends another one when it hears nothing
	}
}

// sendSnapshot sends a state to a follower, on a goroutine.
func (f *Failover) sendSnapshot(g *group, peer string, snapshot []byte) {
	f.peers.Go(func() {
		slots, send := f.calls, f.call
		if len(snapshot) > smallSnapshot {
			slots, send = f.transfers, f.transfer
		}
		err := f.inTurn(slots, peer, func() error { return send(peer, snapshot) })
		if err != nil {
			f.log.Warn("cannot send snapshot", "match", g.match, "node", peer, "err", err)
			g.inbox.put(event{kind: eventSnapshotFailed, from: peer})
		}
	})
}

// inTurn calls send when one of the slots is free. A node that is unreachable by then gets nothing, since other
// snapshots would wait for the attempt.
func (f *Failover) inTurn(slots chan struct{}, peer string, send func() error) error {
	slots <- struct{}{}
	defer func() { <-slots }()
	if !f.peers.Linked(peer) {
		return link.ErrDown
	}
	return send()
}

// call sends a snapshot over the link.
func (f *Failover) call(peer string, snapshot []byte) error {
	ctx, cancel := f.peers.Within(peers.CallTime)
	defer cancel()
	_, err := peers.Call(ctx, f.peers, peer, snapshotMethod, snapshot)
	return err
}

// transfer sends a snapshot over a connection of its own.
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
