package store

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// A grant is settled if and only if the stored save has its effect. So the write of a save settles the grants whose ids
// it has as receipts, in the same transaction.
//
// A match that was offered its lease before that write has read a save without them, and may still replace the stored
// one. The newest such lease is the grants' rival, and that of the save. A write with a lease up to it makes them wait
// again, unless it has their receipts too.

const (
	// receiptLife is how long a match that loads a save is told of a settled grant, in case the database loses that.
	receiptLife = 10 * time.Minute
	maxReceipts = 512 // journal.MaxReceipts
)

// Receipts are ids of grants, the oldest first.
type Receipts []int64

func (r Receipts) text() string {
	words := make([]string, len(r))
	for i, id := range r {
		words[i] = strconv.FormatInt(id, 10)
	}
	return strings.Join(words, " ")
}

func parseReceipts(text string) (r Receipts) {
	for word := range strings.FieldsSeq(text) {
		id, _ := strconv.ParseInt(word, 10, 64) // text has written it
		r = append(r, id)
	}
	return r
}

// queueReceipts reads those of the grants that a save has got lately, the newest first.
func (c *conn) queueReceipts(owner, game string, r *Receipts) {
	var id int64
	c.queueEach(`SELECT id FROM overtime_grants WHERE player = $1 AND game = $2 AND settled > $3
		ORDER BY settled DESC, sent DESC LIMIT $4`, []any{owner, game, now() - receiptLife.Milliseconds(), maxLogged},
		[]any{&id}, func() { *r = append(*r, id) })
}

// settle follows the write of a save.
func (c *conn) settle(row saveRow, x *Save) {
	const where = ` WHERE player = $1 AND game = $2`
	if x.Lease <= row.rival {
		c.exec(`UPDATE overtime_grants SET settled = 0, backlog = 0, rival = 0`+where+` AND settled > 0 AND kind <> ''
			AND rival >= $3 AND lease <> $3`, row.owner, row.game, x.Lease)
	}
	all, fresh := c.logged.extend(x.Lease, x.Receipts), c.unsettled(x.Receipts)
	if len(fresh) == 0 {
		return
	}
	if len(all) > len(x.Receipts) && slices.Contains(fresh, x.Receipts[0]) { // the database may have lost older ones
		fresh = c.unsettled(all)
	}
	var rival int64
	c.row(`SELECT COALESCE(MAX(lease), 0) FROM overtime_leases`+where+` AND base = '' AND match_id <> ''
		AND lease <> $3 AND lease < $4`, []any{row.owner, row.game, x.Lease, int64(unordered)}, &rival)
	var rows [][]any
	at := now()
	for _, id := range fresh { // one that the database has lost gets a row too, since its sender may repeat it
		rows = append(rows, []any{id, row.owner, row.game, at, at, x.Lease, rival})
	}
	c.insert(`INSERT INTO overtime_grants (id, player, game, sent, settled, lease, rival)`, rows,
		`ON CONFLICT (id) DO UPDATE SET settled = excluded.settled, lease = excluded.lease, rival = excluded.rival`)
	c.raiseRival(row, rival)
	// A save that has got a grant has changed, even if its bytes are those from which a revoked lease could go on.
	c.exec(`UPDATE overtime_leases SET base = 'ended'`+where+` AND base NOT IN ('', $3)`, row.owner, row.game,
		forfeitedBase)
}

func (c *conn) unsettled(receipts Receipts) Receipts {
	var id int64
	settled := map[int64]bool{}
	for batch := range slices.Chunk(receipts, maxReceipts) {
		args := padded(batch)
		c.each(`SELECT id FROM overtime_grants WHERE settled > 0 AND id IN (`+parameters(1, len(args))+`)`, args,
			[]any{&id}, func() { settled[id] = true })
	}
	return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(receipts))),
		func(id int64) bool { return settled[id] })
}

func (c *conn) raiseRival(row saveRow, lease int64) {
	if lease > row.rival {
		c.exec(`UPDATE overtime_saves SET rival = $3 WHERE player = $1 AND game = $2`, row.owner, row.game, lease)
	}
}

// contest makes a lease that the database had lost the rival of the grants that were settled after it was issued.
func (c *conn) contest(row saveRow, lease int64) {
	if c.exec(`UPDATE overtime_grants SET rival = $3 WHERE player = $1 AND game = $2 AND settled > $4 AND kind <> ''`,
		row.owner, row.game, lease, issued(lease)+leaseUnit) > 0 {
		c.raiseRival(row, lease)
	}
}
