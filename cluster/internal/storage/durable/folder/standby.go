package folder

import (
	"bytes"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	// maxLag is the number of waiting jobs from which on ticks are stored as state differences, which need no replay.
	maxLag = 4
	// maxJobs bounds the queue. After an overflow, the standby starts again from a snapshot.
	maxJobs = 64
)

// standby replays the records of a match on a replica.Standby in this process. A restart continues from those records,
// so players may see a tick only once its replay has led to the same state. The replay has its own goroutine, which
// leaves the match its whole tick interval.
type standby struct {
	// static
	match []byte
	def   game.Def
	stats *replica.Stats
	jobs  chan standbyJob
	ended chan *replica.Standby // gets the copy, or nil, when run has done all jobs; room for one

	loading atomic.Bool // a snapshot is queued or being loaded

	// owned by the match's goroutine
	following bool              // the jobs and the batch lead to the last tick
	hash      uint64            // of the state after that tick
	batch     []replica.Message // records that have not been queued
}

// A standbyJob is either a header with a snapshot, or records.
type standbyJob struct {
	header   []byte
	snapshot *replica.Snapshot
	records  []replica.Message
}

func newStandby(match string, def game.Def, stats *replica.Stats) *standby {
	return &standby{match: []byte(match), def: def, stats: stats, jobs: make(chan standbyJob, maxJobs),
		ended: make(chan *replica.Standby, 1)}
}

// follow takes the arguments of loop.StateReplica.State, and reports whether the record will be verified soon after the
// next flush. Otherwise the caller must store the state.
func (s *standby) follow(c *loop.Core, rec *journal.Record) bool {
	switch {
	case rec != nil && s.following:
		s.batch = append(s.batch, replica.Message{
			Kind: replica.KindRecord, Match: s.match, Epoch: 1, From: rec.Tick - 1, Tick: rec.Tick,
			Before: s.hash, Hash: rec.Hash, Body: journal.AppendRecord(nil, rec),
		})
		s.hash = rec.Hash
		return !s.loading.Load() && len(s.jobs) < maxLag
	case len(s.jobs) == 0 && s.loading.CompareAndSwap(false, true):
		header := c.Header()
		header.Static = "" // the snapshot carries it
		s.following, s.hash = true, c.Hash()
		s.jobs <- standbyJob{header: journal.AppendHeader(nil, &header), snapshot: &replica.Snapshot{
			Match: string(s.match), Epoch: 1, Since: 1, Tick: c.Tick(), Hash: s.hash, State: bytes.Clone(c.Save()),
			Static: c.Header().Static,
		}}
	}
	return false
}

// flush queues the records that follow has taken. It does not block.
func (s *standby) flush() {
	if len(s.batch) == 0 {
		return
	}
	select {
	case s.jobs <- standbyJob{records: s.batch}:
	default:
		s.stats.Overflow.Add(1)
		s.following = false
	}
	s.batch = nil
}

// stop ends run after the queued jobs. No other method may be called afterwards.
func (s *standby) stop() { close(s.jobs) }

// fold is stop for a match that has hung. It replaces the records in its file by the state to which they have led here,
// unless the copy hangs too.
func (s *standby) fold(h *host.Host, f *matchfile.File) {
	s.stop()
	var held *replica.Standby
	select {
	case held = <-s.ended:
	case <-time.After(time.Second):
	}
	if held == nil {
		return
	}
	var tick uint32
	var state []byte
	err := h.Load(string(s.match), s.def.Name, "state of the copy", func() (err error) {
		tick, state, err = held.State(nil)
		return err
	})
	if err == nil && tick == f.LastTick() {
		f.Tick, f.State = tick, state
		f.Records, f.Confirmed = nil, false
	}
}

// run calls verified with the last tick of each batch, until done is closed. It returns an error if a replay differs.
func (s *standby) run(w *loop.Watch, done <-chan struct{}, verified func(tick uint32)) error {
	var held *replica.Standby
	var ack []byte
	for {
		var job standbyJob
		select {
		case job = <-s.jobs:
		case <-done:
		}
		switch {
		case job.snapshot != nil:
			var err error
			w.Enter()
			held, err = s.load(job)
			w.Leave()
			if err != nil {
				return err
			}
			s.loading.Store(false)
		case job.records != nil:
			tick := job.records[len(job.records)-1].Tick
			var same bool
			w.Enter()
			ack, same = held.ReceiveBatch(ack[:0], job.records)
			w.Leave()
			if !same {
				return fmt.Errorf("the replay has another state at tick %d", tick)
			}
			verified(tick)
		default:
			s.ended <- held
			return nil
		}
	}
}

func (s *standby) load(job standbyJob) (*replica.Standby, error) {
	held, err := replica.NewStandby(replica.StandbyConfig{
		Match: string(s.match), Game: func(string, uint32) (game.Def, bool) { return s.def, true },
	})
	if err != nil {
		return nil, err
	}
	begin := replica.Message{Kind: replica.KindBegin, Match: s.match, Epoch: 1, Since: 1, Header: job.header}
	if _, err := held.Receive(nil, &begin); err != nil {
		return nil, err
	}
	_, err = held.Swap(nil, job.snapshot)
	return held, err
}
