package store

import (
	"cmp"
	"fmt"
)

// layout is what differs between PreviousSchema, which is in schema5.go, and the later ones. Its statements must
// follow conn.holdSchema, as those of Store.update do.
type layout interface {
	expressions() *expressions

	// setSave and setDeferred return the assignments that write a save to overtime_saves and overtime_leases. They
	// append the arguments to args.
	setSave(args []any, x Stored) (string, []any)
	setDeferred(args []any, x Stored) (string, []any)

	// noteLastWrite records the version of a write that has a payment. lastWrite returns it, or 0.
	noteLastWrite(c *conn, x Lease, version int64)
	lastWrite(c *conn, x Lease) int64

	// insertGrants reports false if an id is taken.
	insertGrants(c *conn, list []grantRow) bool
	// completeGrants reads what the rows of some grants lack.
	completeGrants(c *conn, list []Grant)

	insertRatingChanges(list []playerChange) insertion
	ratingChanges(c *conn, keys []string) []RatingChange

	// boardWrite returns the digest of the write with a ScoreKey, or 0. claimBoardWrite reports false for a repeat.
	boardWrite(c *conn, key string) int64
	claimBoardWrite(c *conn, key string, digest int64) bool

	// stateColumns returns the columns of overtime_matches that hold a state. readState is its inverse, and takes the
	// column state and the expression base.
	stateColumns(state []byte, part Part) (names []string, values []any)
	readState(state []byte, base bool) (file []byte, isBase bool)

	prune(c *conn)
}

// expressions are parts of statements.
type expressions struct {
	note string // of a save, a deferred save or a grant
	save string // the columns for saveColumns
	base string // of a match, for readState

	discarded string // the column of a lease for the version of a deferred save that was discarded

	release, refusal string // of a grant
	offered, queued  string // conditions: it is on offer, or in the backlog
	position         string // in the backlog
	setPosition      string // to $1; 0 puts the grant on offer
	reopen           string // puts a settled grant on offer
	first, last      string // orders that begin with either end of the backlog
}

func (c *conn) layout() layout {
	if c.schema <= PreviousSchema {
		return schema5{}
	}
	return schema6{}
}

func (c *conn) sql() *expressions { return c.layout().expressions() }

type schema6 struct{}

var expressions6 = expressions{
	note: `note`, save: `data, COALESCE(note, ''), COALESCE(game_versions, ''), COALESCE(has_defaults, 0)`,
	release: `game_versions`, refusal: `refusal_code`,
	offered: `settled = 0 AND backlog = 0`, queued: `settled = 0 AND backlog > 0`,
	position: `backlog`, setPosition: `backlog = $1`, first: `backlog`, last: `backlog DESC`,
	reopen: `settled = 0, backlog = 0`, base: `is_base`, discarded: `discarded`,
}

func (schema6) expressions() *expressions { return &expressions6 }

// bind appends values to the arguments of a statement, and puts their parameters in place of the verbs of a format.
func bind(args []any, format string, values ...any) (string, []any) {
	names := make([]any, len(values))
	for i := range names {
		names[i] = parameters(len(args)+1+i, 1)
	}
	return fmt.Sprintf(format, names...), append(args, values...)
}

func (schema6) setSave(args []any, x Stored) (string, []any) {
	const same = `CASE WHEN %[3]s = '' OR data = %[1]s AND note = %[2]s`
	data, note := SplitNote(x.Data)
	return bind(args, `data = %[1]s, note = %[2]s, game_versions = `+same+` THEN game_versions ELSE %[3]s END,
		has_defaults = `+same+` THEN has_defaults ELSE 1 END`, data, note, x.Versions.text())
}

func (schema6) setDeferred(args []any, x Stored) (string, []any) {
	data, note := SplitNote(x.Data)
	return bind(args, `data = %s, note = %s, versions = %s`, data, note, x.Versions.text())
}

func (schema6) noteLastWrite(c *conn, x Lease, version int64) {
	c.queue(`INSERT INTO overtime_last_writes (lease, match_id, version, applied) VALUES ($1, $2, $3, $4)
		ON CONFLICT (lease, match_id) DO UPDATE SET version = excluded.version, applied = excluded.applied`,
		x.Lease, x.Match, version, now())
}

func (schema6) lastWrite(c *conn, x Lease) (version int64) {
	c.row(`SELECT version FROM overtime_last_writes WHERE lease = $1 AND match_id = $2`, []any{x.Lease, x.Match},
		&version)
	return version
}

func (schema6) insertGrants(c *conn, list []grantRow) bool {
	var rows [][]any
	for _, g := range list {
		data, note := SplitNote(g.Data)
		rows = append(rows, []any{g.ID, g.Player, g.Game, g.Kind, data, note, versionsText(g.Release), g.digest,
			g.sent, g.settled, g.position, string(g.refusal), g.refusedEpoch})
	}
	return c.insertNew(`INSERT INTO overtime_grants (id, player, game, kind, data, note, game_versions, digest,
		sent, settled, backlog, refusal_code, refused_epoch)`, rows)
}

func (schema6) completeGrants(*conn, []Grant) {}

func (schema6) insertRatingChanges(list []playerChange) insertion {
	var rows [][]any
	for _, x := range list {
		rows = append(rows, []any{x.key(), x.Round, int(x.Reason), x.Before, x.After, now(), x.match,
			hash([]byte(cmp.Or(x.deleted, x.player))), x.rated(), x.queue, x.side, x.change})
	}
	return insertion{`INSERT INTO overtime_rating_changes (hash, round, reason, old_rating, new_rating, applied,
		match_id, player_hash, player, queue, side, change)`, rows, `ON CONFLICT DO NOTHING`}
}

func (schema6) ratingChanges(c *conn, keys []string) (list []RatingChange) {
	var x RatingChange
	var reason int
	args := padded(keys)
	c.each(`SELECT round, reason, old_rating, new_rating FROM overtime_rating_changes
		WHERE hash IN (`+parameters(1, len(args))+`) ORDER BY round, reason`, args,
		[]any{&x.Round, &reason, &x.Before, &x.After}, func() {
			x.Reason = Reason(reason)
			list = append(list, x)
		})
	return list
}

func (schema6) boardWrite(c *conn, key string) (digest int64) {
	c.row(`SELECT digest FROM overtime_board_writes WHERE hash = $1`, []any{key}, &digest)
	return digest
}

func (schema6) claimBoardWrite(c *conn, key string, digest int64) bool {
	return c.exec(`INSERT INTO overtime_board_writes (hash, digest, applied) VALUES ($1, $2, $3)
		ON CONFLICT DO NOTHING`, key, digest, now()) == 1
}

func (schema6) stateColumns(state []byte, part Part) ([]string, []any) {
	base := 0
	if part == Base {
		base = 1
	}
	return []string{"state", "is_base"}, []any{state, base}
}

func (schema6) readState(state []byte, base bool) ([]byte, bool) { return state, base }

func (schema6) prune(c *conn) {
	c.exec(`DELETE FROM overtime_last_writes WHERE applied < $1`, now()-appliedLife.Milliseconds())
	c.exec(`DELETE FROM overtime_rating_changes WHERE applied < $1`, now()-AnnulWithin.Milliseconds())
	c.exec(`DELETE FROM overtime_annulled WHERE annulled < $1`, now()-appliedLife.Milliseconds())
	c.exec(`DELETE FROM overtime_board_writes WHERE applied < $1`, now()-appliedLife.Milliseconds())
}
