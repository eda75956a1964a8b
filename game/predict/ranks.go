package predict

import (
	"strings"

	"github.com/overtime-server/overtime/game"
)

// ranking orders the slices of package structs. Ranks are comparable only within one version of a slice, so one that
// also has unpredicted elements keeps the order that interpolation shows.
type ranking struct {
	rank, parent int            // the fields $at and $in, or -1
	mixed        map[int32]bool // by parent: the slices that have unpredicted elements
	scanned      bool           // mixed is up to date
}

func newRanking(k *game.Kind) ranking {
	r := ranking{rank: -1, parent: -1}
	table, _, _ := strings.Cut(k.Name, "~")
	for i := 0; i < len(k.Fields) && strings.HasSuffix(table, "[]"); i++ {
		switch k.Fields[i].Name {
		case "$at":
			r.rank, r.mixed = i, map[int32]bool{}
		case "$in":
			r.parent = i
		}
	}
	return r
}

func (r *ranking) parentOf(row []int32) int32 {
	if r.parent < 0 {
		return 0
	}
	return row[r.parent]
}

// settleRank gives a predicted row the rank of the interpolated one, if its slice needs that.
func (s *Screen) settleRank(row []float64, t *track) {
	k, w := t.kind, &s.world
	if k.rank < 0 {
		return
	}
	if !k.scanned {
		k.scanned = true
		clear(k.mixed)
		s.findMixed(k, w.Rows, false)
		for _, later := range w.scenes[s.last.scene+1:] {
			s.findMixed(k, later.before, true)
		}
	}
	if len(k.mixed) == 0 {
		return
	}
	if past := w.valuesIn(s.last.scene, t); len(past) > 0 && k.mixed[k.parentOf(past)] {
		row[k.rank] = float64(past[k.rank])
	}
}

// findMixed notes the slices of the unpredicted rows of a kind. Rows of package structs ascend by kind.
func (s *Screen) findMixed(k *kind, rows []game.SightRow, past bool) {
	i := firstIndex(len(rows), func(i int) bool { return rows[i].Kind >= k.number })
	for ; i < len(rows) && rows[i].Kind == k.number && (k.parent >= 0 || len(k.mixed) == 0); i++ {
		t := s.findTrack(rows[i].ID, k.number)
		if replaced := t != nil && (t.predicted || past && t.recent); !replaced && len(rows[i].Values) > 0 {
			k.mixed[k.parentOf(rows[i].Values)] = true
		}
	}
}
