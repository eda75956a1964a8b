package lobby

import (
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

const (
	fillFor    = 6 * time.Second // a running match asks for players for so long after its node's last report
	refusedFor = time.Minute     // until a match that has refused a ticket is offered to its players again
)

// Fill is a node's report of its matches from one queue that look for players, or have just stopped looking.
type Fill struct {
	Queue   string                `json:"queue"`
	Matches []matchmaker.Backfill `json:"matches,omitempty"`
}

// fill is a running match that looks for players.
type fill struct {
	report  matchmaker.Backfill
	at      time.Time            // of the report
	refused map[string]time.Time // until when, by player
}

// Fill takes such a report.
func (m *Matcher) Fill(now time.Time, f Fill) {
	q := m.queue(f.Queue)
	for _, b := range f.Matches {
		x := q.fills[b.Match]
		if x == nil {
			x = &fill{refused: map[string]time.Time{}}
			q.fills[b.Match] = x
		}
		x.report, x.at = b, now
		q.offer(now, x)
	}
}

// take subtracts the seats of an assigned ticket from the last report.
func (x *fill) take(t *Ticket) {
	b := &x.report
	for _, m := range t.Members {
		team := max(0, m.Team-1)
		if team < len(b.Open) && b.Open[team] > 0 {
			b.Open[team]--
		}
		if team < len(b.Roles) && b.Roles[team][m.Role] > 0 {
			b.Roles[team][m.Role]--
		}
	}
}

// offer tells the matchmaker about the free seats of a match, and who cannot have them.
func (q *queue) offer(now time.Time, x *fill) {
	maps.DeleteFunc(x.refused, func(_ string, until time.Time) bool { return now.After(until) })
	b := x.report
	b.Barred = slices.AppendSeq(slices.Clip(b.Barred), maps.Keys(x.refused))
	if !slices.ContainsFunc(b.Open, func(n int) bool { return n > 0 }) || q.SetBackfill(now, b) != nil {
		q.stopFilling(b.Match)
	}
}

func (q *queue) stopFilling(match string) {
	q.RemoveBackfill(match)
	delete(q.fills, match)
}

// Bars reports whether a proposal's running match does not want a player, under any of their ids.
func (m *Matcher) Bars(p *Proposal, ids []string) bool {
	q := m.queues[p.Queue]
	return q != nil && q.fills[p.Match] != nil &&
		slices.ContainsFunc(q.fills[p.Match].report.Barred, func(id string) bool { return slices.Contains(ids, id) })
}

// Refuse dissolves a proposal whose running match has not taken its ticket, and offers that ticket other matches. If
// the refusal is personal, other tickets get the seats at once. Otherwise they wait for the match's next report.
func (m *Matcher) Refuse(now time.Time, p *Proposal, personal bool) {
	q := m.queues[p.Queue]
	if q == nil || q.Reject(p.ID) != nil || q.fills[p.Match] == nil {
		return
	}
	x, until := q.fills[p.Match], now.Add(busyFor)
	if personal {
		until = now.Add(refusedFor)
	}
	for _, s := range p.Seats {
		x.refused[s.Player] = until
	}
	if personal {
		q.offer(now, x)
	} else {
		q.RemoveBackfill(p.Match)
	}
}
