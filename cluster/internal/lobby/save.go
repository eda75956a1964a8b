package lobby

import (
	"encoding/binary"
	"errors"
	"math"
	"time"

	"github.com/overtime-server/overtime/cluster/matchmaker"
)

// far is later than all of the lobby's times, as matchmaker wants it.
func (w *World) far() time.Time { return w.at(math.MaxUint32) }

// Save implements game.Match. It is called after every tick, so what has not changed is kept.
func (w *World) Save(b []byte) []byte {
	b = binary.LittleEndian.AppendUint32(b, w.tick)
	if w.seldom == nil {
		w.seldom = w.appendSeldom(nil)
	}
	b = append(b, w.seldom...)
	b = binary.AppendUvarint(b, uint64(len(w.queues)))
	for _, q := range w.queues {
		b = text(b, q.Name())
		b = binary.LittleEndian.AppendUint32(b, q.next)
		b = binary.AppendUvarint(b, uint64(q.backoff))
		b = text(b, q.problem)
		size := len(b)
		b = q.AppendState(append(b, 0, 0, 0, 0), w.far())
		binary.LittleEndian.PutUint32(b[size:], uint32(len(b)-size-4))
	}
	return b
}

func (w *World) appendSeldom(b []byte) []byte {
	b = text(text(b, string(w.rules)), string(w.part))
	b = binary.AppendUvarint(b, uint64(len(w.regions)))
	for _, r := range w.regions {
		b = text(b, r)
	}
	b = binary.AppendUvarint(b, w.number)
	b = binary.AppendUvarint(b, uint64(len(w.open)))
	for _, p := range w.open {
		b = text(text(b, p.Match), p.Game)
		fading := uint64(0)
		if p.Fading {
			fading = 1
		}
		for _, v := range [...]uint64{uint64(p.Seats), uint64(p.Taken), fading, p.number, uint64(len(p.promised))} {
			b = binary.AppendUvarint(b, v)
		}
		for _, x := range p.promised {
			b = binary.AppendUvarint(text(b, x.player), uint64(x.tick))
			b = binary.AppendUvarint(b, x.ref)
		}
	}
	return b
}

func text(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

var errState = errors.New("state of the lobby is malformed")

// reader reads what Save wrote; after the first error everything reads as zero.
type reader struct {
	b   []byte
	bad bool
}

func (r *reader) fail() {
	r.b, r.bad = nil, true
}

func (r *reader) number(most uint64) uint64 {
	v, n := binary.Uvarint(r.b)
	if n <= 0 || v > most || n > 1 && r.b[n-1] == 0 { // one number is written in one way
		r.fail()
		return 0
	}
	r.b = r.b[n:]
	return v
}

func (r *reader) fixed() uint32 {
	if len(r.b) < 4 {
		r.fail()
		return 0
	}
	v := binary.LittleEndian.Uint32(r.b)
	r.b = r.b[4:]
	return v
}

func (r *reader) bytes(n uint64) []byte {
	if n > uint64(len(r.b)) {
		r.fail()
		return nil
	}
	s := r.b[:n:n]
	r.b = r.b[n:]
	return s
}

func (r *reader) text(most uint64) string { return string(r.bytes(r.number(most))) }

// count reads how many follow, each of at least one byte.
func (r *reader) count(most uint64) int { return int(r.number(min(most, uint64(len(r.b))))) }

const maxName = 64 // bytes of the names of games, matches, regions, queues and players

// Load implements game.Match.
func (w *World) Load(b []byte) error {
	r := &reader{b: b}
	f := newWorld(w.hz)
	f.tick = r.fixed()
	f.now = f.at(f.tick)
	if err := f.readSeldom(r); err != nil {
		return err
	}
	for range r.count(maxQueues) {
		name := r.text(maxName)
		if n := len(f.queues); r.bad || n > 0 && f.queues[n-1].Name() >= name {
			return errState
		}
		q := f.newQueue(name)
		q.next, q.backoff, q.problem = r.fixed(), uint32(r.number(math.MaxUint32)), r.text(maxWhy)
		if err := q.LoadState(f.far(), r.bytes(uint64(r.fixed()))); err != nil {
			return err
		}
		f.queues = append(f.queues, q)
		var err error
		q.Each(func(id string, s matchmaker.State, players []string) {
			if err == nil && (s == matchmaker.Waiting || s == matchmaker.Proposed) {
				err = f.players.Claim(name, id, players)
			}
		})
		if err != nil {
			return errState
		}
	}
	if r.bad || len(r.b) > 0 {
		return errState
	}
	f.changes = w.changes + 1
	*w = *f
	return nil
}

func (w *World) readSeldom(r *reader) (err error) {
	w.rules = r.bytes(r.number(matchmaker.MaxRulesFile))
	w.part = r.bytes(r.number(matchmaker.MaxRulesFile))
	w.rules, w.part = append([]byte(nil), w.rules...), append([]byte(nil), w.part...)
	for range r.count(1 << 16) {
		w.regions = append(w.regions, r.text(maxName))
	}
	w.number = r.number(math.MaxUint64)
	for range r.count(maxOpen) {
		p := &place{OpenMatch: OpenMatch{Match: r.text(maxName), Game: r.text(maxName)}}
		p.Seats, p.Taken, p.Fading = int(r.number(math.MaxUint16)), int(r.number(math.MaxUint16)), r.number(1) == 1
		p.number = r.number(math.MaxUint64)
		for range r.count(math.MaxUint16) {
			p.promised = append(p.promised, promise{r.text(maxName), uint32(r.number(math.MaxUint32)), r.number(math.MaxUint64)})
		}
		w.open = append(w.open, p)
	}
	if r.bad {
		return errState
	}
	w.index = indexOf(w.open)
	w.parsed, err = parseRules(w.rules)
	return err
}
