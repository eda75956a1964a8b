package fanout

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// A client predicts its own rows from the newest state. If a frame left them out, prediction would start from a place
// where the player has never been. So a partial view keeps the rows that the game's See marks as the member's.

// See is asked again after a fraction of a second. Among many rows it is asked less often, which bounds its cost.
const (
	seesPerSecond     = 4
	seenRowsPerSecond = 8192
)

// keepPredicted tells a member's partial view which rows they predict. It is called before their frame is encoded.
func (f *Fanout) keepPredicted(p *Member) {
	v := p.view
	if f.See == nil || v.own == nil || f.now.tick < v.seeAt {
		return
	}
	s := &f.sight
	*s = game.Sight{Tick: f.now.tick, Me: p.player, Rows: s.Rows[:0], Own: s.Own[:0]}
	v.own.AddToSight(s, p.own.snapshots[p.own.now], f.GameKinds)
	v.all.view.AddToSight(s, f.all.now, f.GameKinds)
	if v.team.view != nil {
		v.team.view.AddToSight(s, p.group.team.now, f.GameKinds)
	}
	if v.near.view != nil && p.sight.from != nil {
		v.near.view.AddToSight(s, p.sight.view().now.Snapshot, f.GameKinds)
	}
	slices.SortStableFunc(s.Rows, func(a, b game.SightRow) int { return cmp.Compare(a.ID, b.ID) })
	f.See(s)
	v.seeAt = f.now.tick + max(f.Hz/seesPerSecond, uint32(len(s.Rows))*f.Hz/seenRowsPerSecond)
	if len(s.Own) > 0 { // else the player may be dead, and return in the same row
		v.predicted = append(v.predicted[:0], s.Own...)
	}
}
