package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"
)

// The store rescues the value of a refused grant with a second grant, whose id follows from the first, so that there is
// at most one. While the match runs, that happens in the transaction of the refusal or never: a match that has been
// told of a refusal without a rescue may act on it. An orphan can be rescued later, unless a later epoch of its match
// has asked: then its end has been undone, as by a power loss.

func rescueID(id int64) int64 { return GrantID(fmt.Sprint("rescue ", id)) }

// Rescuable reports whether a refusal comes after the payment, so that the value is nowhere.
func (r Refusal) Rescuable() bool { return r == NoPlayer || r == NoKind || r == TooMany }

// rescuers returns who may get a refused grant, the first choice first.
func (x *Sending) rescuers(why Refusal, first bool) (players []string) {
	switch {
	case !x.Orphan && (!first || x.Handled || why == NoKind):
	case why == NoKind: // it waits for a version of the game that accepts it, as it would in its match
		players = []string{x.Player, x.RefundTo}
	case why == TooMany && x.Orphan:
		players = []string{x.RefundTo, x.Player}
	default:
		players = []string{x.RefundTo}
	}
	return slices.DeleteFunc(players, func(id string) bool { return id == "" })
}

// rescue follows add, and takes its results.
func (b *grantBatch) rescue(c *conn, x *Sending, why Refusal, first bool) {
	if !why.Rescuable() || !x.Final {
		return
	}
	const fence = `UPDATE overtime_grants SET refused_epoch = $2 WHERE id = $1 AND refused_epoch <= $2`
	if !first && c.exec(fence, x.ID, x.Epoch) == 0 {
		return
	}
	for _, player := range x.rescuers(why, first) {
		same := player == x.Player
		second := Sending{Grant: x.Grant, Orphan: x.Orphan, Seated: same && x.Seated, Yields: same && x.Yields,
			Gift: same && x.Gift}
		second.ID, second.Player, second.Game = rescueID(x.ID), player, cmp.Or(x.Game, x.MatchSave)
		if _, refusal := b.add(c, &second); refusal == "" {
			return
		}
	}
}

// Rescued reports whether a grant that AddGrant has refused has gone to its sender, or waits for its player after all.
// Its match must then neither refund nor repeat it.
func (s *Store) Rescued(ctx context.Context, id int64) (rescued bool, err error) {
	err = s.view(ctx, func(c *conn) {
		rescued = c.row(`SELECT 1 FROM overtime_grants WHERE id = $1`, []any{rescueID(id)}, new(int))
	})
	return rescued, err
}
