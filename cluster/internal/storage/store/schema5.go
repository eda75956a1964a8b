package store

import (
	"bytes"
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
)

// schema5 is the layout of a database that v0.6.0 may be using too; convert5.go describes it. A release that migrates
// to schema 6 at once needs only its readers, for SampleSaves.
type schema5 struct{}

var expressions5 = expressions{
	discarded: `version`, // so it looks written

	note: `''`, save: `data, '', COALESCE(versions, ''), CASE WHEN versions LIKE '% ' THEN 1 ELSE 0 END`,
	release: `''`, refusal: `refusal`,
	offered: `settled = 0`, queued: `settled < 0`,
	position: `-settled`, setPosition: `settled = -CAST($1 AS BIGINT)`, first: `settled DESC`, last: `settled`,
	reopen: `settled = 0`, base: `0`,
}

func (schema5) expressions() *expressions { return &expressions5 }

func (schema5) versions(v Versions) string {
	if len(v) == 0 {
		return ""
	}
	return v.text() + " "
}

func (l schema5) setSave(args []any, x Stored) (string, []any) {
	return bind(args, `data = %[1]s, versions = CASE WHEN %[2]s = '' OR data = %[1]s THEN versions ELSE %[2]s END`,
		x.Data, l.versions(x.Versions))
}

func (l schema5) setDeferred(args []any, x Stored) (string, []any) {
	return bind(args, `data = %s, versions = %s`, x.Data, l.versions(x.Versions))
}

const insertApplied = `INSERT INTO overtime_applied (match_id, round, applied)`

func (schema5) insertGrants(c *conn, list []grantRow) bool {
	var rows, releases [][]any
	var keys []string
	for _, g := range list {
		rows = append(rows, []any{g.ID, g.Player, g.Game, g.Kind, g.Data, g.digest, g.sent,
			cmp.Or(g.settled, -g.position), g.refusal.Text()})
		keys = append(keys, releaseKey(g.ID))
		for _, key := range slices.Sorted(maps.Keys(g.Release)) {
			releases = append(releases, []any{releaseKey(g.ID), int64(key)<<32 | int64(g.Release[key]), now()})
		}
	}
	const head = `INSERT INTO overtime_grants (id, player, game, kind, data, digest, sent, settled, refusal)`
	if !c.insertNew(head, rows) {
		return false
	}
	args := padded(keys) // which may have had an earlier use
	c.queue(`DELETE FROM overtime_applied WHERE match_id IN (`+parameters(1, len(args))+`)`, args...)
	c.insert(insertApplied, releases, `ON CONFLICT DO NOTHING`)
	return true
}

func releaseKey(id int64) string { return releasePrefix + strconv.FormatInt(id, 10) }

func (schema5) completeGrants(c *conn, list []Grant) {
	for batch := range slices.Chunk(list, insertBatch) {
		keys := make([]string, len(batch))
		for i := range batch {
			keys[i] = releaseKey(batch[i].ID)
		}
		var key string
		var packed int64
		args := padded(keys)
		c.holdSchema()
		c.each(`SELECT match_id, round FROM overtime_applied WHERE match_id IN (`+parameters(1, len(args))+`)`, args,
			[]any{&key, &packed}, func() {
				g := &batch[slices.Index(keys, key)]
				if g.Release == nil {
					g.Release = map[uint32]uint32{}
				}
				g.Release[uint32(packed>>32)] = uint32(packed)
			})
	}
}

func (schema5) insertRatingChanges(list []playerChange) insertion {
	short := func(rating int) int64 { return int64(uint16(max(math.MinInt16, min(rating, math.MaxInt16)))) }
	var rows [][]any
	for _, x := range list {
		packed := int64(min(x.Round, 1<<22-1))<<40 | int64(x.Reason)<<32 | short(x.Before)<<16 | short(x.After)
		rows = append(rows, []any{ratingPrefix + x.key(), packed, now() - backdating.Milliseconds()})
	}
	return insertion{insertApplied, rows, `ON CONFLICT DO NOTHING`}
}

func (schema5) ratingChanges(c *conn, keys []string) (list []RatingChange) {
	var x int64
	args := padded(keys)
	for i, key := range args {
		args[i] = ratingPrefix + key.(string)
	}
	c.each(`SELECT round FROM overtime_applied WHERE match_id IN (`+parameters(1, len(args))+`) ORDER BY round`,
		args, []any{&x}, func() {
			list = append(list, RatingChange{uint32(x >> 40), Reason(x >> 32), int(int16(x >> 16)), int(int16(x))})
		})
	return list
}

func (schema5) boardWrite(c *conn, key string) (digest int64) {
	c.row(`SELECT round FROM overtime_applied WHERE match_id = $1`, []any{boardPrefix + key}, &digest)
	return digest
}

func (schema5) claimBoardWrite(c *conn, key string, digest int64) bool {
	return c.exec(insertApplied+` VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`, boardPrefix+key, digest, now()) == 1
}

func (schema5) noteLastWrite(*conn, Lease, int64) {}

func (schema5) lastWrite(*conn, Lease) int64 { return 0 }

func (schema5) prune(c *conn) {
	c.repairGrants()
	// The releases of grants that have waited for long are renewed, before Prune would remove them.
	c.exec(`UPDATE overtime_applied SET applied = $1 WHERE applied < $2 AND match_id IN
		(SELECT '`+releasePrefix+`' || CAST(id AS TEXT) FROM overtime_grants WHERE settled <= 0 AND sent < $2)`,
		now(), now()-appliedLife.Milliseconds()/2)
}

func (schema5) stateColumns(state []byte, part Part) ([]string, []any) {
	if part == Base {
		state = append([]byte(baseMark), state...)
	}
	return []string{"state"}, []any{state}
}

func (schema5) readState(state []byte, _ bool) ([]byte, bool) {
	return bytes.CutPrefix(state, []byte(baseMark))
}
