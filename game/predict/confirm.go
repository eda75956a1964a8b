package predict

import (
	"math"

	"github.com/overtime-server/overtime/game/internal/heapsort"
)

// maxPairs bounds the pairs of rows that one state compares. Further rows replace their provisional ones unconfirmed.
const maxPairs = 1 << 16

// pair is a provisional row and a row of the server that may be the same.
type pair struct {
	made, fresh *track
	distance    float64
}

// confirmRows matches the server's new rows with the provisional ones that have just disappeared, the nearest first.
// They continue from there.
func (s *Screen) confirmRows(part float64) {
	pairs := s.candidates(part)
	heapsort.Sort(len(pairs), func(i, j int) bool {
		a, b := &pairs[i], &pairs[j]
		if a.distance != b.distance {
			return a.distance < b.distance
		}
		return a.made.id < b.made.id || a.made == b.made && a.fresh.id < b.fresh.id
	}, func(i, j int) { pairs[i], pairs[j] = pairs[j], pairs[i] })
	for _, p := range pairs {
		made, fresh := p.made, p.fresh
		if len(made.was) == 0 || len(fresh.was) > 0 {
			continue
		}
		fresh.was, fresh.offset, fresh.mix = made.was, made.offset, made.mix
		made.was, made.mix = nil, nil
		if made.recent { // else the client has never heard of it
			made.confirmed = fresh
			s.events = append(s.events,
				Event{Type: Confirmed, Kind: made.kind.number, Provisional: made.id, ID: fresh.id})
		}
	}
}

func (s *Screen) candidates(part float64) (pairs []pair) {
	w := &s.world
	var gone []*track
	for _, t := range s.tracks {
		if t.confirmed != nil && w.find(t.confirmed) == nil {
			t.confirmed = nil
		}
		if t.id >= Made && len(t.was) > 0 && !t.predicted && t.confirmed == nil {
			gone = append(gone, t)
		}
	}
	var v vector
	for i := 0; i < len(s.tracks) && gone != nil && len(pairs) < maxPairs; i++ {
		t := s.tracks[i]
		is := t.place(&v, part)
		if is == nil || w.find(t) == nil || len(w.valuesIn(len(w.scenes)-2, t)) > 0 {
			continue
		}
		for _, made := range gone {
			if made.kind != t.kind || made.other != t.other {
				continue
			}
			p := pair{made: made, fresh: t}
			for _, f := range t.kind.linear {
				p.distance += math.Abs(rounded(&t.kind.fields[f], made.was[f]-is[f]))
			}
			pairs = append(pairs, p)
		}
	}
	return pairs
}
