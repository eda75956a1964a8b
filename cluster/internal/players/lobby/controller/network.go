package controller

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/consensus"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// What the lobby uses of the links between nodes.
const (
	MessageKind = peers.KindLobby
	StreamKind  = "lobby"
)

const (
	// A node waits before it founds the first lobby: until its view has stopped growing, for longer if that is empty,
	// and longer still if it has not met most of its seeds, which may be a cluster behind a partition or retired
	// addresses.
	settleWait   = 250 * time.Millisecond
	viewWait     = time.Second
	newcomerWait = 10 * time.Second

	snapshotPart = 128 << 10 // a larger snapshot goes on a stream of its own, so that it delays no match
	partTimeout  = 5 * time.Second
	maxSnapshot  = 2 << 30
)

// network implements consensus.Network with membership and links.
type network struct {
	cfg    Config
	joined time.Time // when this node found the cluster
	grown  time.Time // when its view last grew
	size   int       // of that view

	predecessors []string // see UsePredecessors
}

// UsePredecessors names the earlier processes on this node's data folder, whose lock proves that they have exited. A
// node that has never had a link to one would otherwise take it for silent, and wait for it. Call it before Run.
func (c *Controller) UsePredecessors(nodes []string) { c.network.predecessors = nodes }

func (n *network) View() (v consensus.View) {
	p := n.cfg.Peers
	nodes := p.View().Nodes
	v.Sites = make(map[string]consensus.Site, len(nodes))
	if time.Since(p.Began()) < peers.MajorityMemory { // one with a link runs on the folder of which this is a snapshot
		v.Exited = slices.DeleteFunc(slices.Clone(n.predecessors), p.Linked)
	}
	for _, x := range nodes {
		v.Sites[x.ID] = consensus.Site{Region: x.Meta.Region, Zone: x.Meta.Zone}
		switch status := p.Status(x.ID); {
		case x.ID == p.ID(), slices.Contains(v.Exited, x.ID):
		case status == peers.Exited, status == peers.Dead && n.cfg.TrustDeaths:
			v.Exited = append(v.Exited, x.ID)
		case x.State == member.Alive:
			v.Alive = append(v.Alive, x.ID)
		}
	}
	if !p.Joined() {
		return v
	}
	if n.joined.IsZero() {
		n.joined = time.Now()
	}
	if len(nodes) > n.size {
		n.size, n.grown = len(nodes), time.Now()
	}
	switch waited := time.Since(n.joined); {
	case !n.cfg.Seeds && len(nodes) <= 1:
		v.Bootstrap = true
	case time.Since(n.grown) < settleWait:
	case p.Newcomer():
		v.Bootstrap = waited >= newcomerWait
	default:
		v.Bootstrap = len(nodes) > 1 || waited >= viewWait
	}
	return v
}

func (n *network) Send(to string, body []byte) {
	_ = n.cfg.Peers.Send(to, MessageKind, body) // the link counts what it drops, and Raft repeats it
}

func (n *network) Watch(node string) func() { return n.cfg.Peers.Watch(node) }

func (n *network) SendSnapshot(ctx context.Context, to string, body []byte) error {
	if len(body) <= snapshotPart {
		return n.cfg.Peers.Send(to, MessageKind, body)
	}
	conn, err := n.cfg.Peers.Links().Open(ctx, to, StreamKind)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	parts := slices.Collect(slices.Chunk(body, snapshotPart))
	for _, part := range slices.Insert(parts, 0, binary.BigEndian.AppendUint64(nil, uint64(len(body)))) {
		_ = conn.SetDeadline(time.Now().Add(partTimeout)) // fails only if conn is closed
		if _, err := conn.Write(part); err != nil {
			return err
		}
	}
	_, err = io.ReadFull(conn, make([]byte, 1))
	return err
}

// readSnapshot reads a length and so many bytes, and acknowledges them with one byte.
func readSnapshot(conn net.Conn) ([]byte, error) {
	var size uint64
	_ = conn.SetDeadline(time.Now().Add(partTimeout)) // fails only if conn is closed
	if err := binary.Read(conn, binary.BigEndian, &size); err != nil || size > maxSnapshot {
		return nil, errors.Join(err, errors.New("no snapshot follows"))
	}
	body := make([]byte, size)
	for part := range slices.Chunk(body, snapshotPart) {
		_ = conn.SetDeadline(time.Now().Add(partTimeout))
		if _, err := io.ReadFull(conn, part); err != nil {
			return nil, err
		}
	}
	_, err := conn.Write([]byte{1})
	return body, err
}
