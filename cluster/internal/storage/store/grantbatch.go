package store

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// grantsPerInsert is less than insertBatch: a grant has many columns, and SQLite searches for each parameter.
const grantsPerInsert = 32

// grantBatch adds the grants of one transaction. It reads the state of each player once, under their lock, and then
// keeps count itself. So further grants to a player need no queries. The steps of playerSteps can share it.
type grantBatch struct {
	taken      map[int64]bool // ids; one that is missing has not been looked up
	recipients map[string]*recipient
	queues     map[[2]string]*grantQueue // by owner and game
	backlogs   map[string]int            // lengths, by owner
	rows       []grantRow                // for insert
}

// recipient is a player who is locked.
type recipient struct {
	owner           string
	seated          bool // see Sending
	checked, exists bool
}

// grantQueue sums up the grants that wait for a save.
type grantQueue struct {
	offered, lastSent int64 // of those on offer
	end               int64 // the last position in the backlog
}

func newGrantBatch() *grantBatch {
	return &grantBatch{taken: map[int64]bool{}, recipients: map[string]*recipient{},
		queues: map[[2]string]*grantQueue{}, backlogs: map[string]int{}}
}

// lookUp finds out which of some ids belong to grants that have been added or refused.
func (b *grantBatch) lookUp(c *conn, ids []int64) {
	for _, id := range ids {
		b.taken[id] = false
	}
	for chunk := range slices.Chunk(ids, insertBatch) {
		var id int64
		args := padded(chunk)
		c.each(`SELECT id FROM overtime_grants WHERE id IN (`+parameters(1, len(args))+`)`, args, []any{&id},
			func() { b.taken[id] = true })
	}
}

func (b *grantBatch) lock(c *conn, x *Sending) *recipient {
	to := b.recipients[x.Player]
	if to == nil || x.Seated && !to.seated {
		if x.Seated && !c.isGone(x.Player) {
			c.lock(map[string]string{x.Player: ""})
		}
		to = &recipient{owner: c.touch(x.Player), seated: x.Seated}
		b.recipients[x.Player] = to
	}
	return to
}

// read returns the queue that a grant joins, and checks whether its recipient exists.
func (b *grantBatch) read(c *conn, x *Sending, to *recipient) *grantQueue {
	key := [2]string{to.owner, x.Game}
	if b.queues[key] == nil || !to.checked {
		var known int
		var q grantQueue
		c.row(`SELECT (SELECT COUNT(*) FROM overtime_players WHERE id = $1), COUNT(*), COALESCE(MAX(sent), 0),
				COALESCE((`+queueEnd+`), 0)
			FROM overtime_grants WHERE player = $1 AND game = $2 AND `+isOffered, []any{to.owner, x.Game},
			&known, &q.offered, &q.lastSent, &q.end)
		to.checked, to.exists = true, known > 0 && (!c.isGone(x.Player) || !c.isGone(to.owner))
		b.queues[key] = cmp.Or(b.queues[key], &q) // a guest shares that of their account
	}
	return b.queues[key]
}

// add reports whether insert will store the grant or its refusal, which it does not for a repeat. It must not be called
// again for an id after that.
func (b *grantBatch) add(c *conn, x *Sending) (first bool, refusal Refusal) {
	to := b.lock(c, x)
	if taken, known := b.taken[x.ID]; taken || !known {
		if found, answer := c.findGrant(x, to.owner); found {
			return false, answer
		}
	}
	q := b.read(c, x, to)
	queued := q.offered >= game.MaxWaitingGrants || x.Yields && (q.offered >= game.MaxWaitingGifts || q.end > 0)
	switch {
	case x.Refusal != "":
		refusal = x.Refusal
	case x.Game == "" && x.Player != "":
		refusal = NoKind
	case !to.exists:
		refusal = NoPlayer
	case queued && b.isBacklogFull(c, to.owner, x):
		refusal = TooMany
	}
	row := grantRow{Grant: x.Grant, digest: x.digest(), sent: max(now(), q.lastSent+1, q.end+1)}
	row.Player = to.owner
	switch {
	case refusal != "" && !x.Final:
		return false, refusal
	case refusal != "":
		row = grantRow{Grant: Grant{ID: x.ID, Release: x.Release}, digest: row.digest, sent: now(), settled: now(),
			refusal: refusal, refusedEpoch: x.Epoch}
	case queued:
		row.position, q.end = row.sent, row.sent
		b.backlogs[to.owner]++
	default:
		q.offered, q.lastSent = q.offered+1, row.sent
	}
	b.rows, b.taken[x.ID] = append(b.rows, row), true
	return true, refusal
}

// insert ends the batch.
func (b *grantBatch) insert(c *conn) {
	for rows := range slices.Chunk(b.rows, grantsPerInsert) {
		if !c.insertGrants(rows) {
			c.fail(errRaced)
			return
		}
	}
}

// insertGrants reports false if an id is taken.
func (c *conn) insertGrants(list []grantRow) bool {
	var rows [][]any
	for _, g := range list {
		data, note := SplitNote(g.Data)
		rows = append(rows, []any{g.ID, g.Player, g.Game, g.Kind, data, note, versionsText(g.Release), g.digest,
			g.sent, g.settled, g.position, string(g.refusal), g.refusedEpoch})
	}
	const head = `INSERT INTO overtime_grants (id, player, game, kind, data, note, game_versions, digest,
		sent, settled, backlog, refusal_code, refused_epoch)`
	query, args := insertion{head, rows, `ON CONFLICT DO NOTHING`}.statement()
	return c.exec(query, args...) == int64(len(rows))
}
