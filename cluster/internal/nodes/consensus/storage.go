package consensus

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// Machine is the replicated state. Its methods are called by the owner of the Node, one at a time, and must not call
// the Node.
type Machine interface {
	// Apply executes a committed command. The result goes to whoever proposed it on this node.
	Apply(command []byte) any
	// Snapshot encodes the whole state, and Restore replaces the state by an encoded one.
	Snapshot() []byte
	Restore(snapshot []byte) error
	// Export returns commands that merge this state into another one. Applying one twice must be harmless.
	Export() [][]byte
	// Lead reports that this node has become the leader and has applied all earlier commands, or has stopped leading.
	Lead(leading bool)
}

const (
	proposalIDSize = 8       // bytes before the command in a log entry
	entryOverhead  = 128     // bytes of memory for an entry, besides its data
	compactEvery   = 8 << 20 // bytes; the log holds one to two times as many
)

// storage is one group's log and the state that results from it. Everything that Raft wants stored passes through save
// and restore, so a durable log would write there.
type storage struct {
	*raft.MemoryStorage
	machine Machine
	conf    *pb.ConfState     // as of applied; nil before the first snapshot
	names   map[uint64]string // node ids of the voters and learners in conf

	applied, appliedTerm uint64
	compactAt            uint64 // index up to which the next compaction drops entries
	grown                int    // bytes applied since then
}

func newStorage(m Machine) *storage {
	return &storage{MemoryStorage: raft.NewMemoryStorage(), machine: m, names: map[uint64]string{}}
}

// found starts the log of a new group from the machine's current state.
func (s *storage) found(voters []string) {
	conf := &pb.ConfState{}
	for _, id := range voters {
		conf.Voters = append(conf.Voters, raftID(id))
	}
	s.begin(&pb.SnapshotMetadata{Index: new(uint64(1)), Term: new(uint64(1)), ConfState: conf}, voters)
	_ = s.SetHardState(&pb.HardState{Term: new(uint64(1)), Commit: new(uint64(1))}) // memory does not fail
}

// begin starts the log after a snapshot whose state the machine has.
func (s *storage) begin(meta *pb.SnapshotMetadata, members []string) {
	_ = s.ApplySnapshot(&pb.Snapshot{Metadata: meta}) // Raft hands over no outdated snapshot
	s.conf, s.applied, s.appliedTerm = meta.GetConfState(), meta.GetIndex(), meta.GetTerm()
	clear(s.names)
	for _, id := range members {
		s.names[raftID(id)] = id
	}
}

// Snapshot implements raft.Storage. It encodes the state on demand, so a snapshot always has the current configuration
// and none is kept in memory. The data is a line with the members' ids, followed by the machine's snapshot.
func (s *storage) Snapshot() (*pb.Snapshot, error) {
	members, _ := json.Marshal(slices.Sorted(maps.Values(s.names))) // strings always encode
	return &pb.Snapshot{
		Data: slices.Concat(members, []byte{'\n'}, s.machine.Snapshot()),
		Metadata: &pb.SnapshotMetadata{Index: new(s.applied), Term: new(s.appliedTerm),
			ConfState: proto.CloneOf(s.conf)},
	}, nil
}

// restore replaces the state and the log by the leader's snapshot.
func (s *storage) restore(snap *pb.Snapshot) error {
	var members []string
	line, state, _ := bytes.Cut(snap.GetData(), []byte{'\n'})
	if err := errors.Join(json.Unmarshal(line, &members), s.machine.Restore(state)); err != nil {
		return fmt.Errorf("cannot read the leader's snapshot: %w", err)
	}
	s.begin(snap.GetMetadata(), members)
	return nil
}

// save stores what must be stable before the messages of a Ready are sent.
func (s *storage) save(rd *raft.Ready) {
	if !raft.IsEmptyHardState(rd.HardState) {
		_ = s.SetHardState(rd.HardState) // memory does not fail
	}
	_ = s.Append(rd.Entries)
}

// advance records that an entry was applied.
func (s *storage) advance(e *pb.Entry) {
	s.applied, s.appliedTerm = e.GetIndex(), e.GetTerm()
	s.grown += len(e.GetData()) + entryOverhead
}

// compact drops old entries. A follower that still needs them gets a snapshot.
func (s *storage) compact() {
	_ = s.Compact(s.compactAt) // fails only if there is nothing to drop
	s.compactAt, s.grown = s.applied, 0
}

// applyTail applies the entries that are not known to be committed. The group is being abandoned, and its leader may
// have acknowledged them.
func (s *storage) applyTail() {
	last, _ := s.LastIndex()
	if last <= s.applied {
		return
	}
	tail, _ := s.Entries(s.applied+1, last+1, noLimit) // compaction stops at applied
	for _, e := range tail {
		if command := commandOf(e); command != nil {
			s.machine.Apply(command)
		}
	}
}

// commandOf returns the machine's command in an entry, or nil if the entry is Raft's own.
func commandOf(e *pb.Entry) []byte {
	if e.GetType() != pb.EntryNormal || len(e.GetData()) <= proposalIDSize {
		return nil
	}
	return e.GetData()[proposalIDSize:]
}

// voters returns the node ids of the voters, sorted.
func (s *storage) voters() (ids []string) {
	for _, v := range s.conf.GetVoters() {
		ids = append(ids, s.names[v])
	}
	slices.Sort(ids)
	return ids
}
