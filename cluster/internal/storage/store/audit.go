package store

import (
	"context"
	"fmt"
	"time"
)

// An entry of the audit trail is one row of overtime_audit. Deleting its player leaves only their hash in it.

// auditLife is how long an entry is kept.
const auditLife = 400 * 24 * time.Hour

// AuditEntry is what an operator has done, to at most one player.
type AuditEntry struct {
	ID              string
	Created         int64 // Unix milliseconds
	Who, Role, From string
	Operation, Path string
	Match, Player   string
	Reason, Body    string
	Status          int // of the answer; 0: unknown
}

const auditColumns = "id, created, who, role, address, operation, path, match_id, player, reason, body, status"

// WriteAudit adds entries, without what they say of players who have been deleted since. An entry that exists gets its
// status, and its match and player if it had none.
func (s *Store) WriteAudit(ctx context.Context, entries []AuditEntry) error {
	return s.update(ctx, func(c *conn) {
		var players []string
		for _, e := range entries {
			players = append(players, e.Player)
		}
		deleted := c.deletionTimes(players)
		var rows [][]any
		for _, e := range entries {
			sum := ""
			if e.Player != "" {
				sum = hash([]byte(e.Player))
			}
			if e.Created <= deleted[e.Player] {
				e.Path, e.Player = "", ""
				e.Reason, e.Body = "", ""
			}
			rows = append(rows, []any{e.ID, e.Created, e.Who, e.Role, e.From, e.Operation, e.Path, e.Match, e.Player,
				e.Reason, e.Body, e.Status, sum})
		}
		update := `ON CONFLICT (id) DO UPDATE SET status = excluded.status, match_id = excluded.match_id`
		for _, column := range []string{"path", "player", "reason", "body", "player_hash"} {
			update += fmt.Sprintf(`, %s = CASE WHEN a.player_hash = '' THEN excluded.%[1]s ELSE a.%[1]s END`, column)
		}
		c.insert(`INSERT INTO overtime_audit AS a (`+auditColumns+`, player_hash)`, rows, update)
	})
}

// AuditQuery selects entries. Its empty fields select all.
type AuditQuery struct {
	Who, Match string
	Players    []string // the ids of one player

	// The Created and ID of the entry after which the list begins.
	AfterTime int64
	AfterID   string

	Limit int
}

// Audit returns entries in descending order of Created, and then of ID.
func (s *Store) Audit(ctx context.Context, q AuditQuery) (list []AuditEntry, err error) {
	where, args := `created >= $2`, []any{q.Limit, now() - auditLife.Milliseconds()}
	and := func(condition string, values ...any) {
		where += ` AND ` + fmt.Sprintf(condition, parameters(len(args)+1, len(values)))
		args = append(args, values...)
	}
	if q.Who != "" {
		and(`who = %s`, q.Who)
	}
	if q.Match != "" {
		and(`match_id = %s`, q.Match)
	}
	if len(q.Players) > 0 {
		and(`player_hash IN (%s)`, padded(hashes(q.Players))...)
	}
	if q.AfterID != "" {
		and(`(created, id) < (%s)`, q.AfterTime, q.AfterID)
	}
	var e AuditEntry
	dest := []any{&e.ID, &e.Created, &e.Who, &e.Role, &e.From, &e.Operation, &e.Path, &e.Match, &e.Player, &e.Reason,
		&e.Body, &e.Status}
	err = s.view(ctx, func(c *conn) {
		list = nil
		c.each(`SELECT `+auditColumns+` FROM overtime_audit WHERE `+where+` ORDER BY created DESC, id DESC LIMIT $1`,
			args, dest, func() { list = append(list, e) })
	})
	return list, err
}

// deleteFromAudit blanks a player's entries up to a time.
func (c *conn) deleteFromAudit(player string, until int64) {
	c.queue(`UPDATE overtime_audit SET path = '', player = '', reason = '', body = ''
		WHERE player_hash = $1 AND created <= $2`, hash([]byte(player)), until)
}

func (c *conn) pruneAudit() {
	c.exec(`DELETE FROM overtime_audit WHERE created < $1`, now()-auditLife.Milliseconds())
}
