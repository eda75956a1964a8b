package failover

import (
	"context"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/marks"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// A standby without a witness cannot outvote an owner that it has lost. It keeps its copy, and asks the other nodes
// until one of them has started on that owner's data folder, and can read its marks.

// maxOrphans bounds the matches in one call.
const maxOrphans = 1000

// orphan is a match whose standby asks for the marks of its owner.
type orphan struct {
	Match string `json:"match"`
	Epoch uint32 `json:"epoch"`
	Owner string `json:"owner"`
}

// legacy is what the successor of an owner says about an orphan.
type legacy struct {
	Match   string      `json:"match"`
	Next    guard.Value `json:"next,omitzero"`     // see guard.Inherit
	Refused bool        `json:"refused,omitempty"` // the copy must not be continued
}

// mark carries out guard.ActMark.
func (g *group) mark(standby string, m marks.Mark) {
	g.markedFor = standby
	g.f.cfg.Marks.Put(standby, g.match, m, func() { g.inbox.put(event{kind: eventMarked, tick: m.Epoch}) })
}

// confirmMark lets the last mark go once its standby speaks in a later epoch.
func (g *group) confirmMark(from string, epoch uint32) {
	if from == g.markedFor {
		g.f.cfg.Marks.Confirm(from, g.match, epoch)
	}
}

// marksWait says for how long a standby waits for the data folder of an owner that it has lost.
type marksWait uint8

const (
	waitBriefly       marksWait = iota // as long as any member without a quorum
	waitPatiently                      // for marks.Patience
	waitUntilReplaced                  // likewise, unless a node with another folder is there
)

// marksWaitFor returns the wait that this node asks of a match's standby; h is nil while the match starts. One with
// checkpoints can be revived instead, which costs a world its last ticks, and a turn-based match no confirmed move.
func (f *Failover) marksWaitFor(h *host.Match) marksWait {
	switch {
	case f.cfg.Marks == nil:
		return waitBriefly
	case h == nil || !h.Revives():
		return waitPatiently
	case h.Config().World:
		return waitUntilReplaced
	}
	return waitBriefly
}

func (g *group) setMarksWait(wait marksWait) {
	g.marksWait = wait
	if wait == waitBriefly {
		g.guard.SetPatience(0)
	} else {
		g.guard.SetPatience(marks.Patience.Milliseconds())
	}
}

// askForMarks asks about all orphans in the background, unless it does so already.
func (f *Failover) askForMarks() {
	var orphans []orphan
	for _, g := range f.list() {
		if l := g.members.Load(); l != nil && g.orphaned.Load() {
			orphans = append(orphans, orphan{g.match, l.Epoch, l.Owner})
		}
	}
	if len(orphans) == 0 || !f.asking.CompareAndSwap(false, true) {
		return
	}
	f.peers.Go(func() {
		defer f.asking.Store(false)
		for some := range slices.Chunk(orphans, maxOrphans) {
			f.askAbout(some)
		}
	})
}

// askAbout asks the nodes that are alive, and tells the groups.
func (f *Failover) askAbout(orphans []orphan) {
	nodes, _ := f.fewOthers()
	ctx, cancel := f.peers.Within(peers.CallTime)
	defer cancel()
	answers, _ := peers.AskEach(ctx, f.peers, nodes, func(ctx context.Context, node string) ([]legacy, error) {
		return peers.Call(ctx, f.peers, node, marksMethod, orphans)
	})
	if len(answers) == 0 {
		return
	}
	legacies := map[string]*legacy{}
	for _, l := range slices.Concat(answers...) {
		legacies[l.Match] = &l
	}
	for _, o := range orphans {
		if g := f.get([]byte(o.Match)); g != nil {
			g.inbox.put(event{kind: eventLegacy, tick: o.Epoch, legacy: legacies[o.Match]})
		}
	}
}

// handleMarks answers for the orphans whose owners have used this node's data folder.
func (f *Failover) handleMarks(_ context.Context, standby string, orphans []orphan) (out []legacy, _ error) {
	for _, o := range orphans {
		if f.cfg.Marks == nil || !f.cfg.Marks.Succeeds(o.Owner) {
			continue
		}
		next, known := f.cfg.Marks.After(o.Owner, standby, o.Match, o.Epoch)
		out = append(out, legacy{Match: o.Match, Next: next, Refused: !known || f.outlived(o)})
	}
	return out, nil
}

// outlived reports whether a match has its result, or has been continued from a stored state.
func (f *Failover) outlived(o orphan) bool {
	_, made := f.host.Made(o.Match)
	r, listed := f.router.Record(o.Match)
	return made || listed && r.State != directory.Lost && r.Since > o.Epoch
}

// takeLegacy takes the answer to askForMarks in an epoch. l is nil if other nodes have answered, and none of them has
// the owner's folder.
func (g *group) takeLegacy(now int64, epoch uint32, l *legacy) {
	switch {
	case epoch != g.guard.List().Epoch || !g.guard.Orphaned():
	case l == nil:
		if g.marksWait == waitUntilReplaced {
			g.setMarksWait(waitBriefly)
		}
	case l.Refused:
		if g.marksWait != waitBriefly {
			g.f.log.Warn("standby cannot take the match over: its copy may be out of date", "match", g.match)
		}
		g.setMarksWait(waitBriefly)
	default:
		g.inherited = true
		g.guard.Inherit(now, epoch, l.Next)
		if g.guard.Role() == guard.RoleNone {
			g.f.log.Warn("standby cannot take the match over: its owner had continued without it", "match", g.match)
		}
	}
}
