package store

import (
	"context"
	"time"
)

// A change from outside any match uses an offer whose match is "". Like every offer, it is removed when a match takes
// a later one. Concurrent changes share it, and the first to finish uses it up.

// Claim is the first step of a change to a save from outside any match.
type Claim struct {
	// Matches has the leases with which a match may still write the save, the current one first.
	Matches []Lease
	// Entering says that a match may be about to seat the player. The claim is then void.
	Entering bool

	player, owner, game string
	lease               int64
	settled             time.Duration
}

// Claim begins a change to a save. A match is assumed to have used or refused an offer that is older than settled.
func (s *Store) Claim(ctx context.Context, player, game string, settled time.Duration) (x Claim, err error) {
	err = s.update(ctx, func(c *conn) {
		x = Claim{player: player, owner: c.lock(map[string]string{player: ""})[player], game: game, settled: settled}
		row := c.readSave(x.owner, game)
		if row.Match != "" {
			x.Matches = append(x.Matches, row.Lease)
		}
		var l Lease
		c.each(`SELECT match_id, lease FROM overtime_leases WHERE player = $1 AND game = $2 AND match_id <> ''
			AND base IN ('', $3) ORDER BY offered DESC`, []any{x.owner, game, row.hash()},
			[]any{&l.Match, &l.Lease}, func() { x.Matches = append(x.Matches, l) })
		if x.lease, x.Entering = c.openClaim(&x); x.lease != 0 || x.Entering {
			return
		}
		var last int64
		const where = ` WHERE player = $1 AND game = $2`
		c.exec(`DELETE FROM overtime_leases`+where+` AND match_id = ''`, x.owner, game)
		c.row(`SELECT COALESCE(MAX(offered), 0) FROM overtime_leases`+where, []any{x.owner, game}, &last)
		x.lease = unorderedLease()
		c.exec(insertLease+`VALUES ($1, $2, $3, '', 0, $4, '')`, x.owner, game, x.lease, max(now(), last+1))
	})
	return x, err
}

// openClaim returns the lease of a claim if that is the latest offer, unless a match has a recent one.
func (c *conn) openClaim(x *Claim) (lease int64, entering bool) {
	var l Lease
	var offered int64
	c.each(`SELECT match_id, lease, offered FROM overtime_leases WHERE player = $1 AND game = $2 AND base = ''
		ORDER BY offered, lease`, []any{x.owner, x.game}, []any{&l.Match, &l.Lease, &offered}, func() {
		if lease = l.Lease; l.Match != "" {
			lease, entering = 0, entering || offered > now()-x.settled.Milliseconds()
		}
	})
	if entering {
		return 0, true
	}
	return lease, false
}

// Saved returns a player's stored save.
func (s *Store) Saved(ctx context.Context, player, game string) (Stored, error) {
	var row saveColumns
	err := s.view(ctx, func(c *conn) {
		c.row(`SELECT `+selectSave+` FROM overtime_saves WHERE game = $2 AND player = `+ownerOfFirst,
			[]any{player, game}, row.after()...)
	})
	return row.stored(), err
}

// Replace changes a save from old to next, and ends all leases of matches for good. It reports false, and does nothing,
// if the save is not old, or if the player has entered a match, moved to an account or been deleted since the claim.
func (s *Store) Replace(ctx context.Context, x *Claim, old []byte, next Stored) (replaced bool, err error) {
	err = s.update(ctx, func(c *conn) {
		row := c.touchSave(x.player, x.game)
		lease, _ := c.openClaim(x)
		replaced = row.owner == x.owner && lease != 0 && lease == x.lease && row.hash() == hash(old)
		if !replaced {
			return
		}
		lease = s.leases.next(row.latest(), 0)
		c.assign(row, Lease{Lease: lease})
		set, args := setSave([]any{x.owner, x.game}, next)
		c.mustChange(`UPDATE overtime_saves SET `+set+` WHERE player = $1 AND game = $2`, args...)
	})
	return replaced && err == nil, err
}
