package controller

import (
	"context"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

// Storage keeps the lobby of a durable single node on disk; see package durable.
type Storage interface {
	// Append stores a command that has just been applied, or the snapshot instead. It must not block.
	Append(command []byte, snapshot func() []byte)
	// Compact may replace the commands by the snapshot, so that what the lobby has forgotten leaves the disk. It is
	// called periodically, and must not block.
	Compact(snapshot func() []byte)
	// Sync waits until what was appended is on the disk, but not for long.
	Sync(ctx context.Context)
}

// noStorage is the Storage of all other nodes.
type noStorage struct{}

func (noStorage) Append([]byte, func() []byte) {}
func (noStorage) Compact(func() []byte)        {}
func (noStorage) Sync(context.Context)         {}

// UseStorage takes over the tickets, keys and reservations of an earlier process, and stores all changes from now on.
// The queue configuration is this process's. Call it before Run.
func (c *Controller) UseStorage(s Storage, earlier *lobby.State) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.storage = s
	for _, command := range earlier.Export() {
		c.state.Apply(command)
	}
}

func (c *Controller) compact() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.storage.Compact(c.state.Snapshot)
}

// Merge adds the tickets, keys and reservations of an earlier process to the lobby that this node joins or founds. Call
// it before Run.
func (c *Controller) Merge(earlier *lobby.State) { c.group.Import(earlier.Export()) }

// LineMark tells a node's next process that players were waiting in line; see lobbylog.LineMark.
type LineMark interface {
	// Age returns how long ago the mark was last set, and false if it is not set.
	Age() (time.Duration, bool)
	// Set sets or removes the mark. It may block.
	Set(waiting bool)
}

// UseLineMark keeps a mark set while there is a line. If an earlier process has left it, and this node finds no lobby,
// newcomers get no room before those who were waiting can be back. Call it just before Run.
func (c *Controller) UseLineMark(mark LineMark) {
	c.lineMark = mark
	if age, set := mark.Age(); set && age < lobby.PositionLife {
		status := lobby.AfterRestart(c.peers.RegionOf(c.peers.ID()))
		c.line.CompareAndSwap(nil, &lineNews{LineStatus: status, heard: time.Now(), restored: true})
	}
}

// markLine is the goroutine that does so.
func (c *Controller) markLine() {
	var joined time.Time // the leader's news of a line comes a moment later
	for tick := time.Tick(time.Second); c.lineMark != nil; {
		select {
		case <-c.peers.Life().Done():
			return
		case <-c.lineJoined:
			joined = time.Now()
		case <-tick:
		}
		waiting := len(c.lineNews().Closed) > 0 || time.Since(joined) < lineEvery
		// A node that is about to stop turns its line away.
		if waiting || !c.scheduler.Draining() && !c.leaving.Load() {
			c.lineMark.Set(waiting)
		}
	}
}

// Snapshot encodes the lobby's state as this node has it.
func (c *Controller) Snapshot() []byte { return machine{c}.Snapshot() }
