package segment

// maxPending bounds the segments of a Tail, to about a minute.
const maxPending = 32

// A Tail has the records of one run that are not stored yet. Beyond MaxSize or maxPending, and after a missing record,
// it drops records until the next segment begins. The zero value is empty. One goroutine may use it at a time.
type Tail struct {
	pending  []pending // oldest first
	size     int       // of their records
	usual    int       // size of the last whole segment
	last     uint32    // tick of the newest record that was taken in
	released uint32
	flushed  uint32 // last tick that Take has returned
}

type pending struct {
	records     []byte // only ever appended to
	first, last uint32
	lastAt      int  // where the record of the last tick begins
	closed      bool // no record follows
}

// Add takes in records, and ignores those that it has had. It returns how many it has dropped.
func (t *Tail) Add(b []byte) (dropped int) {
	for _, r := range records(b) {
		if r.tick() > t.last && !t.add(r) {
			dropped++
		}
	}
	return dropped
}

func (t *Tail) add(r record) bool {
	n := len(t.pending)
	if r.has(flagFirst) && n > 0 {
		t.pending[n-1].closed = true
	}
	switch {
	case t.size+len(r) > MaxSize:
		return false
	case r.has(flagFirst) && n < maxPending:
		t.pending = append(t.pending, pending{records: make([]byte, 0, t.usual+t.usual/8), first: r.tick()})
	case n == 0 || t.pending[n-1].closed || r.tick() != t.last+1:
		return false
	}
	p := &t.pending[len(t.pending)-1]
	p.lastAt = len(p.records)
	p.records, p.last, p.closed = append(p.records, r...), r.tick(), r.has(flagLast)
	if t.size, t.last = t.size+len(r), r.tick(); p.closed {
		t.usual = len(p.records)
	}
	return true
}

// Last returns the tick of the newest record, or 0.
func (t *Tail) Last() uint32 { return t.last }

// Release notes that the ticks up to one have happened for good, and returns the highest such tick.
func (t *Tail) Release(tick uint32) uint32 {
	t.released = max(t.released, tick)
	return t.released
}

// Ready reports whether Take has a whole segment.
func (t *Tail) Ready() bool {
	return len(t.pending) > 0 && t.pending[0].closed && t.pending[0].last <= t.released
}

// Flushed reports whether Take has returned all records.
func (t *Tail) Flushed() bool { return t.flushed == t.last }

// Take removes and returns the records of the oldest segment if that is Ready. Otherwise, with partial, it returns the
// released part if that has grown, and keeps the segment. The result is nil if there is nothing, and never changes.
func (t *Tail) Take(partial bool) []byte {
	if len(t.pending) == 0 {
		return nil
	}
	p := t.pending[0]
	last := min(p.last, t.released)
	if t.Ready() {
		t.pending[0] = pending{}
		t.pending, t.size = t.pending[1:], t.size-len(p.records)
	} else if !partial || last < p.first || last <= t.flushed {
		return nil
	}
	t.flushed = last
	return p.records[:p.offsetAfter(last)]
}

// AppendAfter appends the records of the ticks after one, or nothing if they take more than limit bytes.
func (t *Tail) AppendAfter(b []byte, tick uint32, limit int) (_ []byte, ok bool) {
	start := len(b)
	for _, p := range t.pending {
		rest := p.records[p.offsetAfter(tick):]
		if limit -= len(rest); limit < 0 {
			return b[:start], false
		}
		b = append(b, rest...)
	}
	return b, true
}

func (p *pending) offsetAfter(tick uint32) int {
	if tick+1 == p.last { // what a standby lacks in every tick
		return p.lastAt
	}
	if tick < p.last {
		for at, r := range records(p.records) {
			if r.tick() > tick {
				return at
			}
		}
	}
	return len(p.records)
}
