package replays

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/replays/archive"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
)

const (
	copyBatch  = 16 // items
	copyTime   = 20 * time.Second
	maxTargets = 3 // nodes that are asked to take a copy

	lookEvery    = 5 * time.Second       // for nodes that have left
	repairAfter  = time.Minute           // that; a node that restarts is usually back by then
	repairPause  = 10 * time.Millisecond // between two replays
	recheckEvery = time.Hour
	confirmedFor = 24 * time.Hour // a node does not tell the others when it loses a copy
	maxHandOver  = 15 * time.Second
	sampleTime   = time.Second // of that, to test whether confirmed copies still exist
)

// maintain is the goroutine that deletes and repairs.
func (s *Service) maintain() {
	ctx := s.cfg.Peers.Life()
	var swept, checked time.Time
	var known []string
	for timer := time.NewTimer(0); ; {
		select {
		case <-ctx.Done():
			return
		case <-s.closing:
			return
		case <-s.repairs.wake:
		case <-timer.C:
		}
		if time.Since(swept) >= min(time.Minute, s.cfg.MaxAge) {
			swept = time.Now()
			s.report("cannot delete old replays", s.archive.Sweep())
		}
		if others := s.others(); !slices.Equal(others, known) || len(known) > 0 && time.Since(checked) >= recheckEvery {
			known, checked = others, time.Now()
			s.checkAll(others)
		}
		timer.Reset(lookEvery)
		if match := s.repairs.next(); match != "" {
			if _, err := s.repair(ctx, match); err != nil {
				s.repairs.checkLater(match)
			}
			timer.Reset(repairPause)
		}
	}
}

// others returns the other nodes that are alive and do not drain.
func (s *Service) others() []string {
	if s.cfg.Peers.Alone() {
		return nil
	}
	return slices.DeleteFunc(s.cfg.Peers.Available(), func(node string) bool { return node == s.cfg.Peers.ID() })
}

// handOver is the last repair, for a data folder that may not come back. It skips the replays with a confirmed copy if
// a sample of them is intact.
func (s *Service) handOver(ctx context.Context) {
	all, tried, left := s.archive.Matches(), map[string]bool{}, 0
	repairAll := func(matches []string) {
		for _, match := range matches {
			tried[match] = true
			if _, err := s.repair(ctx, match); err != nil {
				left++
			}
		}
	}
	repairAll(s.repairs.unconfirmed(all, s.others()))
	confirmed := slices.DeleteFunc(all, func(match string) bool { return tried[match] })
	if s.sampleFails(ctx, confirmed) {
		repairAll(confirmed)
	}
	if left > 0 && len(s.others()) > 0 {
		s.cfg.Log.Warn("some replays may be only in this node's data folder", "replays", left)
	}
}

// sampleFails repairs random replays for sampleTime, and reports whether one had no copy on a node that answers.
func (s *Service) sampleFails(ctx context.Context, matches []string) bool {
	start := time.Now()
	for _, i := range rand.Perm(len(matches)) {
		if ctx.Err() != nil || time.Since(start) >= sampleTime {
			break
		}
		if missing, err := s.repair(ctx, matches[i]); missing || err != nil && ctx.Err() == nil {
			return true
		}
	}
	return false
}

var errNoTarget = errors.New("no other node takes a copy")

// repair spreads the marks of a replay, and copies what only this node has. It reports whether there was any.
func (s *Service) repair(ctx context.Context, match string) (missing bool, err error) {
	others := s.others()
	if ctx.Err() != nil || !s.archive.Has(match) {
		return false, ctx.Err()
	} else if len(others) == 0 {
		return false, errNoTarget
	}
	v := s.whole(ctx, match, archive.Marks{})
	if slices.ContainsFunc(v.holders, func(h holder) bool { return h.With(v.Marks) != h.Marks }) {
		v = s.whole(ctx, match, v.Marks)
	}
	v.holders = slices.DeleteFunc(v.holders, func(h holder) bool { return !slices.Contains(others, h.Node) })
	lacking, err := s.onlyHere(v)
	if err != nil {
		return false, err
	}
	var partners []string
	for _, h := range v.holders {
		partners = append(partners, h.Node)
	}
	// An interrupted survey proves nothing.
	missing = (len(lacking) > 0 || len(partners) == 0) && ctx.Err() == nil
	for targets := s.targets(v, others); len(lacking) > 0 || len(partners) == 0; { // marks need a copy too
		if len(targets) == 0 {
			return missing, errNoTarget
		}
		n := min(len(lacking), copyBatch)
		if s.copyTo(ctx, targets[0], copyRequest{match, s.cfg.Peers.ID(), v.Marks, lacking[:n]}) != nil {
			targets = targets[1:]
		} else {
			lacking, partners = lacking[n:], slices.Compact(append(partners, targets[0]))
		}
	}
	if s.repairs.confirm(match, partners); len(v.silent) > 0 {
		s.repairs.checkLater(match) // they may lack a mark
	}
	return missing, nil
}

// onlyHere lists the items of this node that no holder has, unless one has had to delete them.
func (s *Service) onlyHere(v *survey) (items []item, err error) {
	var floor int64
	for _, h := range v.holders {
		floor = max(floor, h.Floor)
	}
	refs, err := s.archive.Segments(v.match, floor)
	for _, hash := range s.archive.MapsOf(v.match) {
		items = append(items, item{Map: hash})
	}
	for _, ref := range refs {
		items = append(items, item{Ref: ref})
	}
	return slices.DeleteFunc(items, v.has), err
}

// targets returns where a copy should go: to a node that has a part of it, or else to one of this region, preferably in
// another zone.
func (s *Service) targets(v *survey, others []string) []string {
	here := s.cfg.Peers.Meta()
	rank := func(node string) int {
		switch x, _ := s.cfg.Peers.Node(node); {
		case slices.ContainsFunc(v.holders, func(h holder) bool { return h.Node == node }):
			return 0
		case x.Meta.Region != here.Region:
			return 3
		case x.Meta.Zone == here.Zone:
			return 2
		}
		return 1
	}
	nodes := slices.DeleteFunc(place.Rendezvous(v.match, others), func(node string) bool {
		return slices.Contains(v.silent, node)
	})
	slices.SortStableFunc(nodes, func(a, b string) int { return cmp.Compare(rank(a), rank(b)) })
	return nodes[:min(len(nodes), maxTargets)]
}

// copyRequest asks a node to read items from another one, and to store them.
type copyRequest struct {
	Match string        `json:"match"`
	From  string        `json:"from"`
	Marks archive.Marks `json:"marks,omitzero"`
	Items []item        `json:"items"`
}

func (s *Service) copyTo(ctx context.Context, node string, in copyRequest) error {
	_, err := peers.CallWithin(ctx, copyTime, s.cfg.Peers, node, copyMethod, in)
	return err
}

func (s *Service) handleCopy(ctx context.Context, _ string, in copyRequest) (none peers.Nothing, err error) {
	if s.cfg.Dir == "" {
		return none, errNoTarget
	}
	defer s.announce(in.Match)
	defer s.repairs.doubt(in.Match)
	if err := s.archive.Mark(in.Match, in.Marks); err != nil {
		return none, err
	}
	for _, x := range in.Items {
		stored, err := s.read(ctx, in.From, in.Match, x)
		if err == nil {
			err = s.storeCopy(in.Match, x, stored)
			s.report(cannotStore, err, "match", in.Match)
		}
		if err != nil && !errors.Is(err, segment.ErrDamaged) && !errors.Is(err, archive.ErrMissing) {
			return none, err
		}
	}
	return none, nil
}

func (s *Service) storeCopy(match string, x item, stored []byte) error {
	plain, err := segment.Decompress(stored)
	if err != nil {
		return err
	}
	if x.Map != "" {
		return s.archive.PutMap(match, x.Map, stored)
	}
	info, err := segment.Describe(plain)
	if err != nil {
		return err
	}
	s.copied.Add(1)
	return s.archive.Put(match, &info, stored)
}
