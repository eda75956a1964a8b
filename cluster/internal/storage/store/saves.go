package store

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/fencing"
)

// Save is a write of a player's save. Its JSON form is stored in the spool.
type Save struct {
	Player  string `json:"player"`
	Game    string `json:"game"`
	Lease   int64  `json:"lease"`   // from Enter
	Version int64  `json:"version"` // grows within a lease
	Data    []byte `json:"data"`

	Match    string   `json:"match,omitempty"`    // that has the lease; Retake needs it
	Versions Versions `json:"versions,omitempty"` // nil leaves the stored ones, and so does unchanged Data
	Receipts Receipts `json:"receipts,omitempty"` // of the latest grants whose effects Data has

	Held    bool `json:"held,omitempty"`    // the lease is from Hold
	Release bool `json:"release,omitempty"` // and ends with this write

	Accounts map[string]string `json:"-"` // for RepeatMoves, if the database has lost the lease

	Payment Payment `json:"payment,omitzero"` // the latest that Data may have for a grant that is not decided yet
}

func (x *Save) stored() Stored { return Stored{Data: x.Data, Versions: x.Versions} }

// Outcome is what has become of a Save.
type Outcome int

// Only SaveWritten has changed the stored save.
const (
	SaveWritten  Outcome = iota
	SaveRepeated         // this or a later version had been written
	SaveDeferred         // its lease is revoked, and it waits for the player to leave the match that has the current one
	SaveTaken            // another match or a route has taken the save
	SaveDeleted          // the player has been deleted

	Outcomes // their number
)

// Receipt is the result of a Save.
type Receipt struct {
	Outcome Outcome
	Leased  bool // its lease was the current one, or has become so
	Retaken bool // see Retake
	Moved   bool // see RepeatMoves

	Forfeited bool // see ErrForfeited
}

// A match needs a lease to replace a save, and overtime_saves has the current one. The table overtime_leases has the
// others. An offer, whose base is empty, is for a match that the player is about to enter: it becomes current when the
// match seats them, or saves. A revoked lease has the hash of the save at that time as its base, and can be reclaimed
// while the save is unchanged. Meanwhile its row keeps the data and the version of a deferred save.

const (
	maxLeases = 16          // of one save, besides the current one; the oldest are dropped
	offerLife = time.Minute // after which the match is assumed to have refused the player

	// These bits of a lease are those of the time at which its player was last deleted, if ever.
	deletionBits = 1<<24 - 1
)

// Lease is a match's right to replace a save.
type Lease struct {
	Match string `json:"match"`
	Lease int64  `json:"lease"`
}

// Holding says who may write a save now.
type Holding struct {
	Leases   []Lease // the current one, if any, and recent offers
	Deferred string  // the match whose save is deferred, or ""

	offered int64 // the latest time of an offer
}

// Since reports whether a lease has been issued or offered within some time.
func (h *Holding) Since(d time.Duration) bool {
	recent := func(x Lease) bool { return x.IsWithin(d) }
	return h.offered > now()-d.Milliseconds() || slices.ContainsFunc(h.Leases, recent)
}

// ErrOvertaken means that a match has got a lease that Entrant.Seen lacks.
var ErrOvertaken = errors.New("another match has just taken the save")

// Holders returns who may write a save now.
func (s *Store) Holders(ctx context.Context, player, game string) (h Holding, err error) {
	err = s.view(ctx, func(c *conn) {
		var x Lease
		const where = ` WHERE game = $2 AND player = ` + ownerOfFirst
		h = Holding{}
		c.queueRow(`SELECT COALESCE(MAX(offered), 0) FROM overtime_leases`+where, []any{player, game}, &h.offered)
		c.each(`SELECT match_id, lease FROM overtime_saves`+where+` UNION SELECT match_id, lease FROM overtime_leases`+
			where+` AND base = '' AND offered > $3 UNION SELECT match_id, 0 FROM overtime_leases`+
			where+` AND deferred > 0`,
			[]any{player, game, now() - offerLife.Milliseconds()}, []any{&x.Match, &x.Lease}, func() {
				if x.Lease == 0 {
					h.Deferred = x.Match
				} else {
					h.Leases = append(h.Leases, x)
				}
			})
	})
	return h, err
}

// Deferred is a save that waits for the player to leave the match that has the current lease.
type Deferred struct{ Player, Game, Holder string }

// Deferred lists the deferred saves, except those of players who have been offered a lease within the given time.
func (s *Store) Deferred(ctx context.Context, settled time.Duration) (list []Deferred, err error) {
	err = s.view(ctx, func(c *conn) {
		var x Deferred
		c.each(`SELECT l.player, l.game, COALESCE((SELECT match_id FROM overtime_saves
			WHERE player = l.player AND game = l.game), '') FROM overtime_leases l WHERE deferred > 0 AND NOT EXISTS (
			SELECT 1 FROM overtime_leases WHERE player = l.player AND game = l.game AND base = '' AND offered > $1)`,
			[]any{now() - settled.Milliseconds()}, []any{&x.Player, &x.Game,
				&x.Holder}, func() { list = append(list, x) })
	})
	return list, err
}

// WriteDeferred writes a deferred save and returns the lease to its match. If the stored save has changed, it discards
// the deferred one.
func (s *Store) WriteDeferred(ctx context.Context, player, game string) error {
	return s.update(ctx, func(c *conn) {
		row := c.touchSave(player, game)
		var lease int64
		if row.Lease.Lease != 0 && c.row(`SELECT lease FROM overtime_leases WHERE player = $1 AND game = $2
			AND deferred > 0 ORDER BY offered DESC`, []any{row.owner, game}, &lease) {
			c.take(row, lease, row.hash())
		}
		c.discardDeferred(row, 0)
	})
}

// saveUnleased is Save for a match that is no world, and whose lease is not the current one.
func (c *conn) saveUnleased(row saveRow, x *Save, reclaim bool) Receipt {
	const where = ` WHERE player = $1 AND game = $2 AND lease = $3`
	var l fencing.Lease
	var discarded int64
	l.Listed = c.row(`SELECT base, version, deferred, discarded FROM overtime_leases`+where,
		[]any{row.owner, row.game, x.Lease}, &l.Base, &l.Version, &l.Deferred, &discarded)
	written, r := l.Version, Receipt{Outcome: SaveTaken, Forfeited: l.Base == forfeitedBase}
	l.Version = max(written, discarded)
	switch fencing.Decide(l, fencing.Request{Version: x.Version, Stored: row.hash(), Reclaim: reclaim}) {
	case fencing.Take:
		c.take(row, x.Lease, l.Base)
		r.Outcome, r.Leased = c.writeSave(c.readSave(row.owner, row.game), x), true
	case fencing.Defer:
		r.Outcome = SaveDeferred
		if !x.Payment.isIn(written) { // it must pass notePayment, and the sender of its grant tries again
			break
		}
		data, note := SplitNote(x.Data)
		c.exec(`UPDATE overtime_leases SET deferred = $4, receipts = $5, data = $6, note = $7, versions = $8`+where,
			row.owner, row.game, x.Lease, x.Version, x.Receipts.text(), data, note, x.Versions.text())
		c.discardDeferred(row, x.Lease)
	case fencing.Wait:
		r.Outcome = SaveDeferred
	case fencing.Repeat:
		r.Outcome = SaveRepeated
	default:
		if c.isDeleted(x.Player, x.Lease) {
			r.Outcome = SaveDeleted
		}
	}
	return r
}

// discardDeferred keeps the version, so that a repeated delivery does not defer the save again.
func (c *conn) discardDeferred(row saveRow, except int64) {
	c.exec(`UPDATE overtime_leases SET discarded = deferred, deferred = 0, data = NULL
		WHERE player = $1 AND game = $2 AND deferred > 0 AND lease <> $3`, row.owner, row.game, except)
}

// HasEnded reports whether a seat's lease is forfeited, is from before the deletion of its player or, in a world,
// whether another match has had the save since.
func (s *Store) HasEnded(ctx context.Context, player, game string, x Lease) (ended bool, err error) {
	err = s.view(ctx, func(c *conn) {
		var deleted, forfeited int64
		var row saveRow
		c.queueDeletedAt(player, &deleted)
		held := x.Lease != 0 && names.IsWorld(x.Match)
		if held {
			c.queueSave(ownerOfFirst, player, game, &row)
		} else {
			c.queueRow(selectForfeited, []any{player, game, x.Lease}, &forfeited)
		}
		c.flush()
		ended = forfeited != 0 || isBefore(x.Lease, deleted) ||
			held && row.Lease.Lease != x.Lease && !row.misses(x.Lease)
	})
	return ended, err
}

// deletedAt returns when a player was last deleted, or 0.
func (c *conn) deletedAt(player string) (deleted int64) {
	c.queueDeletedAt(player, &deleted)
	c.flush()
	return deleted
}

func (c *conn) queueDeletedAt(player string, deleted *int64) {
	c.queueRow(`SELECT deleted FROM overtime_deleted WHERE hash = $1 AND match_id = ''`, []any{hash([]byte(player))},
		deleted)
}

// isDeleted reports whether a lease is from before the deletion of its player.
func (c *conn) isDeleted(player string, lease int64) bool {
	return isBefore(lease, c.deletedAt(player))
}

func isBefore(lease, deleted int64) bool { return deleted != 0 && (lease^deleted)&deletionBits != 0 }

// saveRow is a row of overtime_saves. Its lease is 0 if there is none.
type saveRow struct {
	owner, game string
	Lease
	version int64
	saveColumns

	newest int64 // of the leases that had been issued when the current one became so; see rewind.go
	prior  int64 // what newest was before
	offer  int64 // see newestOffer
	rival  int64 // see receipts.go
}

// fromSave has one row, also for a save that has none. Its player and game are $1 and $2.
const fromSave = ` FROM (SELECT 1) one LEFT JOIN overtime_saves s ON s.player = $1 AND s.game = $2`

func (c *conn) readSave(owner, game string) saveRow {
	row := saveRow{owner: owner, game: game}
	c.queueSave(`$1`, owner, game, &row)
	c.flush()
	return row
}

// queueSave reads the columns of a row other than its key. owner is an expression of the player $1.
func (c *conn) queueSave(owner, player, game string, row *saveRow) {
	query := `SELECT COALESCE(match_id, ''), COALESCE(lease, 0), COALESCE(version, 0), COALESCE(newest, 0),
		COALESCE(prior, 0), COALESCE(rival, 0), ` + newestOffer + `, ` + selectSave + fromSave
	c.queueRow(strings.ReplaceAll(query, `$1`, owner), []any{player, game},
		row.after(&row.Match, &row.Lease.Lease, &row.version, &row.newest, &row.prior, &row.rival, &row.offer)...)
}

// Entrant is a player whose save a match loads.
type Entrant struct {
	Player, Name, Game, Match string

	Private     bool // see Result
	Transferred bool // they have not asked to enter, so a deleted player stays so
	Grants      bool // a game with this save accepts grants, so the save comes with its receipts

	// Seen, unless nil, has the leases that the caller has revoked. The entry fails with ErrOvertaken if there is
	// another by now.
	Seen *Holding

	Term uint32 // for Hold: the Match.Term with which the world writes its row, or 0 if it writes none

	// The entry includes a Return, with these fields of its Visit.
	Round uint32
	Time  time.Time
}

// entry is what a transaction has read of an Entrant.
type entry struct {
	saveRow
	receipts Receipts
	deleted  int64 // see deletedAt

	// Of the save's rows in overtime_leases:
	last, count int64 // the latest time of an offer, and their number
}

// admit locks an entrant's row, reads their save and notes their visit. It fails while a world holds the save. That
// takes one round trip, unless they are a guest who has moved, or were once deleted.
func (c *conn) admit(x Entrant) (e entry) {
	owners := c.queueLock(map[string]string{x.Player: x.Name}, x.Private)
	if !c.optimistic { // or else the flush fails if they have another owner
		c.flush()
	}
	e.owner, e.game = owners[x.Player], x.Game
	c.queueSave(`$1`, e.owner, e.game, &e.saveRow)
	c.queueDeletedAt(x.Player, &e.deleted)
	c.queueRow(`SELECT COALESCE(MAX(offered), 0), COUNT(*) FROM overtime_leases WHERE player = $1 AND game = $2`,
		[]any{e.owner, e.game}, &e.last, &e.count)
	if x.Grants {
		c.queueReceipts(e.owner, e.game, &e.receipts)
	}
	c.flush()
	slices.Reverse(e.receipts)
	if x.Transferred && e.deleted != 0 && c.isGone(x.Player) {
		c.fail(ErrDeleted)
	}
	if names.IsWorld(e.Match) {
		c.fail(HeldError(e.Lease))
	}
	if h := x.Seen; h != nil && (e.last > h.offered || e.Match != "" && !slices.Contains(h.Leases, e.Lease)) {
		c.fail(ErrOvertaken)
	}
	if e.deleted != 0 && e.deleted <= x.Time.UnixMilli() {
		c.noteReturn(Visit{Player: x.Player, Match: x.Match, Round: x.Round}, e.deleted)
	}
	return e
}

// Enter returns a player's save, and offers a match a new lease. The current holder keeps it until Seat or Save. The
// error is a HeldError while a world holds the save, and ErrDeleted.
func (s *Store) Enter(ctx context.Context, x Entrant) (save Stored, lease int64, err error) {
	err = s.updatePlayers(ctx, []string{x.Player}, func(c *conn) {
		e := c.admit(x)
		if c.err != nil {
			return
		}
		lease = s.leases.next(e.latest(), e.deleted)
		save = e.stored()
		save.Receipts = s.receipts.begin(lease, e.receipts)
		c.queue(insertLease+`VALUES ($1, $2, $3, $4, 0, $5, '')`+onLease+`offered = excluded.offered, base = ''`,
			e.owner, e.game, lease, x.Match, max(now(), e.last+1)) // in order, whatever the clocks of the nodes say
		if e.count >= maxLeases {
			const where = ` WHERE player = $1 AND game = $2`
			c.queue(`DELETE FROM overtime_leases`+where+` AND lease NOT IN (SELECT lease FROM overtime_leases`+where+`
				ORDER BY offered DESC LIMIT $3)`, e.owner, e.game, maxLeases)
		}
	})
	return save, lease, err
}

// Resume reports whether a seat whose match is about to run again keeps its lease: no other match has had the save or
// is about to, or the database has lost the lease. An entry that has found the match asleep then fails with
// ErrOvertaken.
func (s *Store) Resume(ctx context.Context, player, game string, x Lease) (kept bool, err error) {
	err = s.update(ctx, func(c *conn) {
		row := c.touchSave(player, game)
		holds, contested := row.Lease.Lease == x.Lease, false
		var l Lease
		var base string
		var offered, last int64
		c.each(`SELECT match_id, lease, base, offered FROM overtime_leases WHERE player = $1 AND game = $2`,
			[]any{row.owner, game}, []any{&l.Match, &l.Lease, &base, &offered}, func() {
				last = max(last, offered)
				if l.Lease == x.Lease {
					holds = holds || base == ""
				} else if base == "" && l.Match != "" && l.Match != x.Match {
					contested = true
				}
			})
		if kept = holds && !contested; kept {
			c.exec(insertLease+`VALUES ($1, $2, $3, $4, 0, $5, '')`+onLease+`offered = excluded.offered, base = ''`,
				row.owner, game, x.Lease, x.Match, max(now(), last+1))
		}
		kept = kept || row.misses(x.Lease)
	})
	return kept, err
}

const (
	insertLease = `INSERT INTO overtime_leases (player, game, lease, match_id, version, offered, base) `
	onLease     = ` ON CONFLICT (player, game, lease) DO UPDATE SET `

	insertSave = `INSERT INTO overtime_saves (player, game, match_id, lease, version, newest, prior)`
	onSave     = `ON CONFLICT (player, game) DO UPDATE SET match_id = excluded.match_id, lease = excluded.lease,
		version = excluded.version, newest = excluded.newest, prior = excluded.prior`
)

// touchUnmoved locks the row of the player $1, if they are their own owner.
const touchUnmoved = `UPDATE overtime_players SET seen = $2 WHERE id = $1 AND moved_to = ''`

// touch locks the row of a player's owner and returns the owner. It creates no row: a deleted player stays deleted.
func (c *conn) touch(player string) (owner string) {
	if c.exec(touchUnmoved, player, now()) == 1 {
		return player
	}
	return c.touchOwner(player)
}

// touchSave is touch followed by readSave, usually in one round trip.
func (c *conn) touchSave(player, game string) saveRow {
	touched := 0
	c.queueRow(touchUnmoved+` RETURNING 1`, []any{player, now()}, &touched)
	if row := c.readSave(player, game); touched == 1 {
		return row
	}
	return c.readSave(c.touchOwner(player), game)
}

func (c *conn) touchOwner(player string) (owner string) {
	for next := player; next != owner && c.err == nil; { // again if the guest has moved meanwhile
		owner = next
		c.row(`SELECT `+ownerOfFirst, []any{player}, &owner)
		c.exec(`UPDATE overtime_players SET seen = $2 WHERE id = $1`, owner, now())
		c.row(`SELECT `+ownerOfFirst, []any{player}, &next)
	}
	return owner
}

// Seat makes an offered lease the current one, because its match has seated the player. It does nothing if a later
// offer has been taken. The error is ErrForfeited if the match has read the save before a payment.
func (s *Store) Seat(ctx context.Context, player, game string, lease int64) error {
	return s.updatePlayers(ctx, []string{player}, func(c *conn) {
		taken := c.take(c.touchSave(player, game), lease, "")
		if !taken && c.row(selectForfeited, []any{player, game, lease}, new(int)) {
			c.fail(ErrForfeited)
		}
	})
}

// take makes a lease with the given base the current one, and reports whether there is such a lease. It writes the
// lease's deferred save.
func (c *conn) take(row saveRow, lease int64, base string) bool {
	var match, receipts string
	var version, offered, deferred int64
	var waiting saveColumns
	if !c.row(`SELECT match_id, version, offered, deferred, data, note, versions, receipts
		FROM overtime_leases WHERE player = $1 AND game = $2 AND lease = $3 AND base = $4`,
		[]any{row.owner, row.game, lease, base},
		&match, &version, &offered, &deferred, &waiting.data, &waiting.note, &waiting.versions, &receipts) {
		return false
	}
	current := row.hash()
	outdated, newest := lease, row.latest()
	if row.misses(lease) {
		newest = lease
	}
	if row.Lease.Lease == lease {
		version = row.version
	} else if base != "" { // a return to the holder's seat has offered its lease again, with which it could undo this
		outdated = row.Lease.Lease
	}
	next := []any{row.owner, row.game, match, lease, version, newest, row.newest}
	c.insert(insertSave, [][]any{next}, onSave)
	c.queue(`DELETE FROM overtime_leases WHERE player = $1 AND game = $2
		AND (lease IN ($3, $4) OR base NOT IN ('', $5, $7) OR base = '' AND offered < $6)`,
		row.owner, row.game, lease, outdated, current, offered, forfeitedBase)
	if row.Lease.Lease == lease {
		return true
	}
	if row.Lease.Lease != 0 {
		c.queue(insertLease+`VALUES ($1, $2, $3, $4, $5, $6, $7)`+onLease+`version = excluded.version`,
			row.owner, row.game, row.Lease.Lease, row.Match, row.version, offered, current)
	}
	if deferred > 0 {
		row.Lease.Lease, row.version = lease, version
		x := waiting.stored()
		c.writeSave(row, &Save{Lease: lease, Version: deferred, Data: x.Data, Versions: x.Versions,
			Receipts: parseReceipts(receipts)})
	}
	return true
}

// writeSave writes a save whose lease is the current one.
func (c *conn) writeSave(row saveRow, x *Save) Outcome {
	l := fencing.Lease{Current: row.Lease.Lease == x.Lease, Version: row.version}
	if fencing.Decide(l, fencing.Request{Version: x.Version}) != fencing.Write {
		return SaveRepeated
	}
	set, args := setSave([]any{row.owner, row.game, x.Lease, x.Version}, x.stored())
	c.mustChange(`UPDATE overtime_saves SET version = $4, `+set+` WHERE player = $1 AND game = $2 AND lease = $3`,
		args...)
	c.notePayment(row, x)
	c.settle(row, x)
	return SaveWritten
}

// Save writes a save, unless a later version is stored or its lease is not the current one. With reclaim, a revoked
// lease becomes current again if no other match has changed the save; without, the save is deferred.
func (s *Store) Save(ctx context.Context, x *Save, reclaim bool) (r Receipt, err error) {
	if r, err = s.saveAtOnce(ctx, x); r.Leased || err != nil {
		return r, err
	}
	var movesFirst bool
	err = s.updatePlayers(ctx, []string{x.Player}, func(c *conn) {
		row := c.touchSave(x.Player, x.Game)
		if movesFirst = len(x.Accounts) > 0 && row.misses(x.Lease); movesFirst {
			return
		}
		r = c.save(row, x, reclaim)
	})
	if movesFirst && err == nil {
		return s.saveAfterMoves(ctx, *x, reclaim)
	}
	return r, err
}

func (c *conn) save(row saveRow, x *Save, reclaim bool) (r Receipt) {
	r = Receipt{Retaken: c.retake(x.Player, &row, Lease{x.Match, x.Lease})}
	switch r.Leased = row.Lease.Lease == x.Lease; {
	case x.Held:
		r.Outcome = c.saveHeld(row, x)
	case r.Leased:
		r.Outcome = c.writeSave(row, x)
	default:
		r = c.saveUnleased(row, x, reclaim)
	}
	return r
}

// saveAtOnce is the usual case of Save in one round trip: the lease is the current one and stays so, no grant is
// affected, and nobody has the player's lock. PostgreSQL checks the conditions again on a row that has changed since
// the statement began.
func (s *Store) saveAtOnce(ctx context.Context, x *Save) (r Receipt, err error) {
	if s.driver != postgres || x.Release || x.Payment.Tick != 0 {
		return r, nil
	}
	written, settled := false, ``
	args := []any{x.Player, x.Game, x.Lease, x.Version, now()}
	if len(x.Receipts) > 0 {
		settled = ` AND $6 = (SELECT COUNT(*) FROM overtime_grants WHERE settled > 0
			AND id = ANY(CAST(string_to_array($7, ' ') AS BIGINT[])))`
		args = append(args, len(x.Receipts), x.Receipts.text())
	}
	write := func(c *conn) {
		set, args := setSave(args, x.stored())
		r.Leased = c.row(`WITH p AS (UPDATE overtime_players SET seen = $5 WHERE id = (
				SELECT id FROM overtime_players WHERE id = $1 AND moved_to = '' FOR UPDATE SKIP LOCKED) AND EXISTS (
				SELECT 1 FROM overtime_saves WHERE player = $1 AND game = $2 AND lease = $3 AND rival < $3)`+settled+`
				RETURNING id),
			s AS (UPDATE overtime_saves SET version = $4, `+set+`
				WHERE player = (SELECT id FROM p) AND game = $2 AND lease = $3 AND version < $4 AND rival < $3
				RETURNING true)
			SELECT * FROM s UNION ALL
			SELECT false FROM overtime_saves WHERE player = $1 AND game = $2 AND lease = $3 AND version >= $4`,
			args, &written)
	}
	err = share(ctx, operation{sharing: statements, f: write}, s.autocommit)
	if sqlState(err) == serializationFailure { // the database's default isolation level is a stricter one
		return Receipt{}, nil
	}
	if !written {
		r.Outcome = SaveRepeated
	}
	return r, err
}

// yieldSaves removes an account's empty saves of the games in which a guest has one. The account's running matches can
// reclaim their leases while the guest's save is empty too.
func (c *conn) yieldSaves(account, guest string) {
	const both = ` WHERE player = $1 AND game IN (SELECT game FROM overtime_saves WHERE player = $2)`
	c.exec(insertLease+`SELECT player, game, lease, match_id, version, CAST($3 AS BIGINT), '' FROM overtime_saves`+
		both+onLease+`version = excluded.version`, account, guest, now())
	c.exec(`UPDATE overtime_leases SET base = $3`+both+` AND base = ''`, account, guest, hash(nil))
	const ofAccount = `(SELECT a.newest FROM overtime_saves a WHERE a.player = $1 AND a.game = overtime_saves.game)`
	c.exec(`UPDATE overtime_saves SET prior = newest, newest = `+ofAccount+` WHERE player = $2 AND newest < `+ofAccount,
		account, guest)
	c.exec(`DELETE FROM overtime_saves`+both, account, guest)
}
