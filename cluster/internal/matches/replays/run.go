package replays

import (
	"encoding/binary"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/replays/archive"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
)

const (
	flushAfter  = 10 * time.Second // without a chunk, after which the start of a segment is stored
	forgetAfter = 10 * time.Minute // likewise, after which no successor will release further ticks
	repairEvery = 30 * time.Second // while a match runs here
)

// runState says how far a run is. It only grows.
type runState uint8

const (
	running    runState = iota
	closed              // no tick follows, but the next owner may release more
	superseded          // a later run has begun
)

// A chunk is the news of a run. As a message it has the epoch and the released tick (uint32, little-endian), the state
// and the length of the match's id (a byte each), that id, and the records.
type chunk struct {
	released uint32
	state    runState
	records  []byte
}

const chunkHead = 10

// A run is the part of a match that one owner plays, on that node or on its standby. Its goroutine does all that waits
// for the disk.
type run struct {
	match string
	epoch uint32
	own   *ownRun       // nil: another process plays it
	wake  chan struct{} // of size 1
	done  chan struct{} // closed when the goroutine has ended

	unsent atomic.Uint32 // the last tick that the standby may lack

	mu    sync.Mutex // guards the following
	tail  segment.Tail
	state runState
	heard time.Time
}

// ownRun is what only the owner knows of a run. It does not change.
type ownRun struct {
	mapHash string
	static  []byte
	spills  bool // to an archive.TailFile
}

// Receive takes a message of peers.KindReplay. It does not block.
func (s *Service) Receive(b []byte) {
	if s.cfg.Dir == "" || len(b) < chunkHead || len(b) < chunkHead+int(b[9]) || runState(b[8]) > superseded {
		return
	}
	end := chunkHead + int(b[9])
	c := chunk{binary.LittleEndian.Uint32(b[4:]), runState(b[8]), b[end:]}
	s.openRun(string(b[chunkHead:end]), binary.LittleEndian.Uint32(b), nil).add(c, false)
}

// appendChunk appends a message with the records after a tick, or with none if they exceed a limit in bytes. It also
// returns the newest tick.
func (r *run) appendChunk(b []byte, after uint32, limit int) (_ []byte, last uint32, whole bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	b = binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(b, r.epoch), r.tail.Release(0))
	b = append(append(b, byte(r.state), byte(len(r.match))), r.match...)
	b, whole = r.tail.AppendAfter(b, after, limit)
	return b, r.tail.Last(), whole
}

// add returns how many ticks it has dropped. urgent says that they are about to be released.
func (r *run) add(c chunk, urgent bool) (dropped int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	dropped = r.tail.Add(c.records)
	r.tail.Release(c.released)
	r.state, r.heard = max(r.state, c.state), time.Now()
	if r.state != running || r.tail.Ready() || urgent && r.spills() {
		signal(r.wake)
	}
	return dropped
}

func (r *run) spills() bool { return r.own != nil && r.own.spills }

// supersede says that a later run continues the match after a tick; 0: that is unknown.
func (r *run) supersede(tick uint32) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.state < superseded && tick <= r.tail.Last() { // otherwise the match has gone on without this run's last ticks
		r.tail.Release(tick)
	}
	r.state = max(r.state, superseded)
	signal(r.wake)
}

// take returns the records of the next segment to store, or nil with the state of the run.
func (r *run) take(stopping bool) (records []byte, state runState, finished bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	silence := time.Since(r.heard)
	records = r.tail.Take(stopping || r.state != running || silence >= flushAfter)
	finished = r.state > closed || r.state == closed && r.tail.Flushed() ||
		silence >= forgetAfter && (r.own == nil || r.state == closed)
	return records, r.state, finished
}

// active reports whether the run is about to add to the replay.
func (r *run) active() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Since(r.heard) < flushAfter
}

func (s *Service) runsOf(match string) []*run {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.runs[match]
}

func (s *Service) allRuns() []*run {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Concat(slices.Collect(maps.Values(s.runs))...)
}

// openRun returns a run, and starts it if it is new. The chunks of a run come from one goroutine.
func (s *Service) openRun(match string, epoch uint32, own *ownRun) *run {
	for _, r := range s.runsOf(match) {
		if r.epoch == epoch && own == nil {
			return r
		} else if r.epoch < epoch {
			r.supersede(0)
		}
	}
	r := &run{match: match, epoch: epoch, own: own, heard: time.Now()}
	r.wake, r.done = make(chan struct{}, 1), make(chan struct{})
	s.mu.Lock()
	s.runs[match] = append(slices.Clip(s.runs[match]), r)
	s.mu.Unlock()
	select {
	case <-s.closing: // the run stays listed, so that each further chunk does not start another
		close(r.done)
	default:
		s.cfg.Peers.Go(func() { s.keep(r) })
	}
	return r
}

func (s *Service) dropRun(r *run) {
	s.mu.Lock()
	defer s.mu.Unlock()
	others := slices.DeleteFunc(slices.Clone(s.runs[r.match]), func(x *run) bool { return x == r })
	if s.runs[r.match] = others; len(others) == 0 {
		delete(s.runs, r.match)
	}
	close(r.done)
}

// keep is the goroutine of a run.
func (s *Service) keep(r *run) {
	defer s.dropRun(r)
	s.announce(r.match)
	file := spill{TailFile: s.archive.TailFile(r.match, r.epoch)}
	defer file.Close()
	idle := time.NewTicker(flushAfter / 2)
	defer idle.Stop()
	var repaired time.Time
	for stopping := false; !stopping; {
		select {
		case <-r.wake:
		case <-idle.C:
		case <-s.closing:
			stopping = true
		case <-s.cfg.Peers.Life().Done():
			stopping = true
		}
		s.spill(r, &file)
		records, state, finished := r.take(stopping)
		for ; records != nil; records, state, finished = r.take(stopping) {
			unsent := s.store(r, records) <= r.unsent.Load()
			file.restart()
			s.spill(r, &file)
			if r.own != nil && time.Since(repaired) >= repairEvery || unsent || state != running {
				repaired = time.Now()
				s.checkSoon(r.match)
			}
		}
		if finished {
			file.Remove()
			s.checkSoon(r.match)
			return
		}
	}
}

// spill is how far a run's tail is in its file.
type spill struct {
	*archive.TailFile
	tick   uint32
	failed bool
	buffer []byte
}

func (f *spill) restart() {
	f.Close()
	f.tick, f.failed = 0, false
}

func (s *Service) spill(r *run, f *spill) {
	if r.spills() && !f.failed {
		f.buffer, f.tick, _ = r.appendChunk(f.buffer[:0], f.tick, segment.MaxSize)
		err := f.Append(f.buffer)
		f.failed = err != nil
		s.report(cannotStore, err, "match", r.match)
	}
}

const cannotStore = "cannot store a replay"

// store returns the first tick of the segment.
func (s *Service) store(r *run, records []byte) (first uint32) {
	info, err := segment.Describe(records)
	if err == nil {
		err = s.archive.Put(r.match, &info, segment.Compress(records))
	}
	if err != nil {
		s.lost.Add(1)
		s.report(cannotStore, err, "match", r.match)
		return info.First
	}
	s.stored.Add(1)
	s.repairs.doubt(r.match)
	if own := r.own; own != nil && own.mapHash != "" && s.archive.LacksMap(r.match, own.mapHash) {
		s.report(cannotStore, s.archive.PutMap(r.match, own.mapHash, segment.Compress(own.static)), "match", r.match)
		s.announce(r.match)
	}
	return info.First
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
