package lobby

import (
	"bytes"
	"encoding/gob"
	"slices"
)

// snapshot is a State as gob encodes it. Fields may be added.
type snapshot struct {
	Now      int64
	Seq      uint64
	HasRules bool
	Rules    []byte
	Waiting  []*Ticket

	Finished, Keys, PendingKeys, Reservations, Requests, Marks, Tombstones, Waits []*entry
}

// Snapshot encodes the state. Equal states give equal bytes within a process.
func (s *State) Snapshot() []byte {
	x := snapshot{
		Now: s.now, Seq: s.seq, Waiting: s.Waiting(), Finished: slices.Collect(s.finished.all()),
		Keys: slices.Collect(s.keys.all()), PendingKeys: slices.Collect(s.pendingKeys.all()),
		Reservations: slices.Collect(s.reservations.all()), Requests: slices.Collect(s.requests.all()),
		Marks: slices.Collect(s.marks.all()), Tombstones: slices.Collect(s.tombstones.all()),
		Waits: slices.Collect(s.waits.all()),
	}
	if s.rules != nil {
		x.HasRules, x.Rules = true, s.rules.File
	}
	var b bytes.Buffer
	_ = gob.NewEncoder(&b).Encode(&x) // plain data, to memory
	return b.Bytes()
}

// Restore replaces the state by a Snapshot. After an error it is unchanged.
func (s *State) Restore(b []byte) error {
	var x snapshot
	if err := gob.NewDecoder(bytes.NewReader(b)).Decode(&x); err != nil {
		return err
	}
	*s = State{Changed: s.Changed, KeysDropped: s.KeysDropped, now: x.Now, seq: x.Seq}
	if x.HasRules {
		s.rules = &Rules{File: x.Rules}
	}
	for _, t := range x.Waiting {
		s.index(t)
	}
	for t, entries := range map[*table][]*entry{
		&s.finished: x.Finished, &s.keys: x.Keys, &s.pendingKeys: x.PendingKeys, &s.reservations: x.Reservations,
		&s.requests: x.Requests, &s.marks: x.Marks, &s.tombstones: x.Tombstones, &s.waits: x.Waits,
	} {
		for _, e := range entries {
			t.put(e)
		}
	}
	return nil
}

// mergeSize is the number of bytes beyond which a Merge is split.
const mergeSize = 256 << 10

// Export returns the commands that merge this state into another one. The queue configuration is not among them.
func (s *State) Export() (commands [][]byte) {
	var part Merge
	size := 0
	add := func(t *Ticket, bytes int) {
		part.Tickets, size = append(part.Tickets, t), size+bytes
		if size > mergeSize {
			commands = append(commands, (&Command{Merge: &part}).Encode())
			part, size = Merge{}, 0
		}
	}
	for e := range s.finished.all() { // first: they free their players
		add(s.Ticket(e.ID), len(e.Data))
	}
	for _, t := range s.Waiting() {
		add(t, len(t.Request)+512*len(t.Members))
	}
	if size > 0 {
		commands = append(commands, (&Command{Merge: &part}).Encode())
	}
	for list := range slices.Chunk(s.Reservations(), perMerge) {
		commands = append(commands, (&Command{Merge: &Merge{Reservations: list}}).Encode())
	}
	var marks []Mark
	for e := range s.marks.all() {
		marks = append(marks, s.marksOf(e.ID)...)
	}
	for list := range slices.Chunk(marks, perMerge) {
		commands = append(commands, (&Command{Merge: &Merge{Marks: list}}).Encode())
	}
	var tombstones []Tombstone
	for e := range s.tombstones.all() {
		t, _ := s.tombstone(e.ID)
		tombstones = append(tombstones, t)
	}
	for list := range slices.Chunk(tombstones, perMerge/maxMarks) {
		commands = append(commands, (&Command{Merge: &Merge{Tombstones: list}}).Encode())
	}
	var waits []Waits
	for e := range s.waits.all() {
		waits = append(waits, Waits{e.ID, s.waitsOf(e.ID)})
	}
	for list := range slices.Chunk(waits, perMerge) {
		commands = append(commands, (&Command{Merge: &Merge{Waits: list}}).Encode())
	}
	var keys []Key
	for e := range s.keys.all() {
		keys = append(keys, Key{ID: []byte(e.ID), Sum: e.Data, Match: e.Match, At: e.At})
	}
	return append(commands, MergeKeys(keys)...)
}

// perMerge is how many keys, marks or reservations one Merge holds.
const perMerge = 1000

// MergeKeys returns the commands that add keys to a state.
func MergeKeys(keys []Key) (commands [][]byte) {
	for list := range slices.Chunk(keys, perMerge) {
		commands = append(commands, (&Command{Merge: &Merge{Keys: list}}).Encode())
	}
	return commands
}
