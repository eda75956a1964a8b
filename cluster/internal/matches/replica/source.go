package replica

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/overtime-server/overtime/cluster/internal/matches/statediff"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// Source is the owner's half of one match's replication: the Replica of a loop.Match for one term. Record and Checkpoint are
// called by the match's goroutine, everything else from any goroutine.
type Source struct {
	// fixed
	cfg    SourceConfig
	match  []byte
	header []byte // encoded

	diffBytes atomic.Int64 // see TakeDiffBytes

	mu sync.Mutex // guards the following

	// the owner
	epoch    uint32
	config   []byte
	snapshot func() // asks the match for a checkpoint; nil before Bind
	asked    bool   // one was asked for and has not come

	// the log
	started  bool // tick, hash and end mean something
	tick     uint32
	hash     uint64
	history  History
	mode     Mode
	unforced Mode  // before Mixed
	inexact  bool  // the tail continues in differences, from the next checkpoint on at the latest
	based    bool  // it does: save is the state at end
	save     saved // last checkpoint
	tail     tail
	end      uint32 // tick to which the tail leads
	differ   statediff.Differ
	keep     uint32 // tick until which the tail is not trimmed, unless a receiver has said what it holds

	deferred []entry // quiet ticks after tick, not sent yet; without bodies if they go as a difference

	// who gets it
	receivers []*receiver
	buf       []byte // the message being sent
}

// handoverSeconds is how long the tail of a new term waits for a standby that holds the state at its start.
const handoverSeconds = 5

// saved is a copy of a checkpoint.
type saved struct {
	ok    bool
	tick  uint32
	hash  uint64
	state loop.State
}

var _ loop.DeferringReplica = (*Source)(nil)

// NewSource returns a Source without receivers. Errors wrap [ErrConfig].
func NewSource(cfg SourceConfig) (*Source, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	s := &Source{cfg: cfg, match: []byte(cfg.Match), epoch: cfg.Epoch, config: cfg.Config, inexact: !cfg.Exact}
	head := cfg.Header
	head.Static = "" // snapshots carry it
	s.header = journal.AppendHeader(nil, &head)
	s.tail = tail{maxTicks: cfg.MaxTicks, maxBytes: cfg.MaxBytes}
	if h := cfg.From; h != nil {
		s.started, s.tick, s.hash, s.end, s.history = true, h.Tick, h.Hash, h.Tick, h.History
		s.mode, s.inexact = h.mode, s.inexact || h.Inexact
		s.keep = h.Tick + handoverSeconds*uint32(cfg.Header.Hz)
		if h.state != nil { // so that a standby which holds it needs no snapshot before the first difference
			s.save.ok, s.save.tick, s.save.hash, s.based = true, h.Tick, h.Hash, s.inexact
			s.save.state.Set(h.state)
		}
		s.cfg.From = nil // not needed any more, and large
	}
	if !cfg.Exact || s.inexact && !s.mode.chosen() {
		s.mode = Forced
	}
	return s, nil
}

// Bind tells how to ask the match for a checkpoint: (*loop.Match).Snapshot. Called once, after loop.Start or loop.Continue; it
// must not call the Source.
func (s *Source) Bind(snapshot func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.snapshot = snapshot
	if s.asked {
		snapshot()
	}
}

// ask asks the match for a checkpoint, unless one is on its way.
func (s *Source) ask() {
	if s.asked {
		return
	}
	s.asked = true
	s.cfg.Stats.Asked.Add(1)
	if s.snapshot != nil {
		s.snapshot()
	}
}

// Record takes a tick. Implements loop.Replica.
func (s *Source) Record(rec *journal.Record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.addDeferred()
	s.add(s.entryOf(rec))
	if s.inexact {
		s.ask()
	}
	s.pumpAll()
}

// Defer takes a quiet tick, which is sent with the next Record or Checkpoint. Until then the Source behaves as if it
// had not been stepped. Implements loop.DeferringReplica.
func (s *Source) Defer(rec *journal.Record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deferred = append(s.deferred, s.entryOf(rec))
}

// addDeferred adds the deferred ticks to the log. They do not count as time in which a receiver has failed to answer,
// unless it owed an answer before.
func (s *Source) addDeferred() {
	for _, r := range s.receivers {
		if r.phase == Streaming && r.held == s.tick {
			r.heard += uint32(len(s.deferred))
		}
	}
	for _, e := range s.deferred {
		s.add(e)
	}
	clear(s.deferred)
	s.deferred = s.deferred[:0]
}

// differs reports whether ticks go as differences between checkpoints.
func (s *Source) differs() bool { return s.inexact && (s.based || !s.cfg.Exact) }

// entryOf encodes a tick.
func (s *Source) entryOf(rec *journal.Record) entry {
	e := entry{kind: KindRecord, from: rec.Tick - 1, tick: rec.Tick, hash: rec.Hash}
	if !s.differs() {
		e.body = journal.AppendRecord(s.tail.buffer(), rec)
	}
	return e
}

// add appends a tick to the log.
func (s *Source) add(e entry) {
	first := !s.started || e.from != s.tick // a gap is never made by a loop: what receivers hold leads nowhere
	e.before = s.hash
	s.started, s.tick, s.hash = true, e.tick, e.hash
	s.history.Put(e.tick, e.hash)
	switch {
	case s.differs(): // the checkpoint that follows makes the difference
	case first || e.from != s.end || !s.fits(e.body):
		s.cut()
	default:
		s.tail.add(e)
		s.end = e.tick
	}
}

// fits reports whether a body can be sent as a message.
func (s *Source) fits(body []byte) bool {
	if len(body)+maxMatch+64 <= s.cfg.MaxMessage {
		return true
	}
	s.cfg.Stats.Oversize.Add(1)
	return false
}

// cut ends the tail: nothing that receivers hold leads to the present tick, they need a snapshot of it or of a later one.
func (s *Source) cut() {
	s.tail.clear()
	s.end = s.tick
}

// Checkpoint takes the state after the last tick. Implements loop.Replica.
func (s *Source) Checkpoint(tick uint32, state []byte) {
	s.CheckpointState(tick, loop.StateOf(state))
}

// CheckpointState is Checkpoint. It encodes all of the state only for a snapshot. Implements loop.LazyReplica.
func (s *Source) CheckpointState(tick uint32, state *loop.State) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.addDeferred()
	if !s.started {
		s.started, s.tick, s.hash, s.end = true, tick, loop.StateHash(state.Bytes()), tick
		s.history.Put(tick, s.hash)
	}
	if tick != s.tick || state.Len() > journal.MaxState {
		return
	}
	s.asked = false
	s.addDiff(state)
	s.inexact = s.mode.Differs()
	s.based = s.inexact
	s.save.ok, s.save.tick, s.save.hash = true, tick, s.hash
	s.save.state.Set(state)
	s.trim()
	s.pumpAll()
}

// addDiff puts the way from the last checkpoint to a state into the tail, unless records lead there.
func (s *Source) addDiff(state *loop.State) {
	switch {
	case s.end == s.tick:
	case !s.save.ok || s.save.tick != s.end:
		s.cut()
	default:
		body := s.differ.AppendState(s.tail.buffer(), &s.save.state, state)
		s.diffBytes.Add(int64(len(body)))
		if !s.fits(body) {
			s.cut()
			return
		}
		s.tail.add(entry{kind: KindDiff, from: s.end, tick: s.tick, before: s.save.hash, hash: s.hash, body: body})
		s.end = s.tick
	}
}

// joins reports whether the tail continues from a tick.
func (s *Source) joins(tick uint32) bool {
	return s.started && (tick == s.end || s.tail.after(tick) != nil)
}

// has reports whether this log had a state hash after a tick, as far as it is remembered.
func (s *Source) has(tick uint32, hash uint64) bool {
	if s.history.Has(tick, hash) {
		return true
	}
	e := s.tail.after(tick)
	return e != nil && e.before == hash
}

// trim forgets what neither the last checkpoint nor a receiver needs.
func (s *Source) trim() {
	low := s.save.tick
	for _, r := range s.receivers {
		if tick, ok := r.needs(); ok {
			low, s.keep = min(low, tick), 0
		}
	}
	if s.tick >= s.keep {
		s.tail.trim(low)
	}
}

// Enter goes over to a later epoch of the same term: a Begin goes to every receiver that is up. Receivers that were in
// step stay so; what they acknowledged in the epoch before does not count until they have said it in this one. An epoch that
// is not later has no effect.
func (s *Source) Enter(epoch uint32, config []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if epoch <= s.epoch || len(config) > maxConfig {
		return
	}
	s.epoch = epoch
	for _, r := range s.receivers {
		r.inEpoch, r.acked = false, 0
	}
	s.introduce(config)
}

// Introduce replaces SourceConfig.Config within an epoch: a Begin goes to every receiver that is up. A config that is
// too large has no effect.
func (s *Source) Introduce(config []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(config) <= maxConfig {
		s.introduce(config)
	}
}

func (s *Source) introduce(config []byte) {
	s.config = config
	for _, r := range s.receivers {
		r.greet = r.phase != Down && r.phase != Refused
	}
	s.pumpAll()
}

// Last returns the last tick recorded and its state hash; ok is false before the first.
func (s *Source) Last() (tick uint32, hash uint64, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.tick, s.hash, s.started
}

// receiver returns a peer's entry, or nil.
func (s *Source) receiver(peer string) *receiver {
	if i := slices.IndexFunc(s.receivers, func(r *receiver) bool { return r.peer == peer }); i >= 0 {
		return s.receivers[i]
	}
	return nil
}
