package store

import (
	"context"
	"fmt"
	"time"
)

// A report is one row of overtime_reports. Deleting the reported player leaves their hash in it, so that a cheater
// cannot erase the evidence.

// ReportLife is how long a report is kept.
const ReportLife = 30 * 24 * time.Hour

// maxReports is how many reports Prune leaves: the newest.
const maxReports = 1_000_000

// Report is what a player has said of another player in their match.
type Report struct {
	ID, Match, Game  string
	Created          int64 // Unix milliseconds
	Reason, Text     string
	Player, Reporter ReportParty

	// Diagnostics is a loop.Diagnostics of the player and then the reporter, without their ids and names.
	Diagnostics []byte

	Closed int64 // when an operator has closed it, in Unix milliseconds; 0 while it is open
}

// ReportParty is one of the two players of a Report. After their deletion, ID and Name are empty.
type ReportParty struct {
	ID, Name string
	Joined   int64 // the match, in Unix milliseconds
}

// Forget removes the players who have been deleted since they joined. deleted is a result of Store.DeletionTimes.
func (r *Report) Forget(deleted map[string]int64) {
	if r.Player.Joined <= deleted[r.Player.ID] {
		r.Player.ID, r.Player.Name = "", ""
	}
	if r.Reporter.Joined <= deleted[r.Reporter.ID] {
		r.Reporter.ID, r.Reporter.Name, r.Text = "", "", ""
	}
}

const reportColumns = "id, match_id, game, created, reason, message, player, player_name, player_joined, " +
	"reporter, reporter_name, reporter_joined"

// AddReport writes a report without its deleted players, and reports whether its id is new.
func (s *Store) AddReport(ctx context.Context, report Report) (added bool, err error) {
	err = s.update(ctx, func(c *conn) {
		r := report
		r.Forget(c.deletionTimes([]string{r.Player.ID, r.Reporter.ID}))
		added = c.exec(`INSERT INTO overtime_reports (`+reportColumns+`, player_hash, diagnostics)
			VALUES (`+parameters(1, 14)+`) ON CONFLICT DO NOTHING`,
			r.ID, r.Match, r.Game, r.Created, r.Reason, r.Text, r.Player.ID, r.Player.Name, r.Player.Joined,
			r.Reporter.ID, r.Reporter.Name, r.Reporter.Joined, hash([]byte(report.Player.ID)), r.Diagnostics) == 1
	})
	return added && err == nil, err
}

// ReportQuery selects reports. Its empty fields select all.
type ReportQuery struct {
	ID      string // only with this do reports have their Diagnostics
	Match   string
	Players []string // the ids of the reported player

	Game, Reason string
	Open, Closed bool // only those

	// The Created and ID of the report after which the list begins.
	AfterTime int64
	AfterID   string

	Limit int
}

// Selects reports whether a report is in the result, apart from Players and Limit.
func (q ReportQuery) Selects(r Report) bool {
	equal := func(want, got string) bool { return want == "" || got == want }
	return equal(q.ID, r.ID) && equal(q.Match, r.Match) && equal(q.Game, r.Game) && equal(q.Reason, r.Reason) &&
		(!q.Open || r.Closed == 0) && (!q.Closed || r.Closed != 0) &&
		(q.AfterID == "" || r.Created < q.AfterTime || r.Created == q.AfterTime && r.ID < q.AfterID)
}

// CloseReport sets the Closed of an open report, or with 0 opens one again. An unknown id is no error.
func (s *Store) CloseReport(ctx context.Context, id string, closed int64) error {
	return s.update(ctx, func(c *conn) {
		c.exec(`UPDATE overtime_reports SET closed = $2 WHERE id = $1 AND (closed = 0 OR $3)`, id, closed, closed == 0)
	})
}

// Reports returns reports in descending order of Created, and then of ID.
func (s *Store) Reports(ctx context.Context, q ReportQuery) (list []Report, err error) {
	var r Report
	columns, dest := reportColumns, []any{&r.ID, &r.Match, &r.Game, &r.Created, &r.Reason, &r.Text,
		&r.Player.ID, &r.Player.Name, &r.Player.Joined, &r.Reporter.ID, &r.Reporter.Name, &r.Reporter.Joined}
	where, args := `created >= $2`, []any{q.Limit, now() - ReportLife.Milliseconds()}
	and := func(condition string, values ...any) {
		where += ` AND ` + fmt.Sprintf(condition, parameters(len(args)+1, len(values)))
		args = append(args, values...)
	}
	if q.ID != "" {
		columns, dest = columns+", diagnostics", append(dest, &r.Diagnostics)
		and(`id = %s`, q.ID)
	}
	if q.Match != "" {
		and(`match_id = %s`, q.Match)
	}
	if q.Game != "" {
		and(`game = %s`, q.Game)
	}
	if q.Reason != "" {
		and(`reason = %s`, q.Reason)
	}
	if len(q.Players) > 0 {
		and(`player_hash IN (%s)`, padded(hashes(q.Players))...)
	}
	if q.AfterID != "" {
		and(`(created, id) < (%s)`, q.AfterTime, q.AfterID)
	}
	if q.Open {
		where += ` AND closed = 0`
	}
	if q.Closed {
		where += ` AND closed <> 0`
	}
	err = s.view(ctx, func(c *conn) {
		c.each(`SELECT `+columns+`, closed FROM overtime_reports WHERE `+where+
			` ORDER BY created DESC, id DESC LIMIT $1`, args, append(dest, &r.Closed),
			func() { list = append(list, r) })
	})
	return list, err
}

// deleteFromReports is Report.Forget for a player's stored reports, in the matches that they joined up to a time.
func (c *conn) deleteFromReports(player string, until int64) {
	c.queue(`UPDATE overtime_reports SET player = '', player_name = ''
		WHERE player_hash = $1 AND player_joined <= $2`, hash([]byte(player)), until)
	c.queue(`UPDATE overtime_reports SET reporter = '', reporter_name = '', message = ''
		WHERE reporter = $1 AND reporter_joined <= $2`, player, until)
}

func (c *conn) pruneReports(keep int) {
	var surplus int64
	c.row(`SELECT created FROM overtime_reports ORDER BY created DESC LIMIT 1 OFFSET $1`, []any{keep}, &surplus)
	c.exec(`DELETE FROM overtime_reports WHERE created <= $1`, max(surplus, now()-ReportLife.Milliseconds()))
}
