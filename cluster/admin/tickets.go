package admin

import "github.com/overtime-server/overtime/cluster/internal/base/vocab"

var (
	mTickets   = gauge("tickets", "Tickets, reported by the lobby's leader.", "state")
	mQueues    = gauge("ticket_queues", "Queues that have tickets, reported by the lobby's leader.")
	mBackfills = gauge("ticket_backfills", "Running matches that are waiting for backfill.")
	mTicketEnd = counter("ticket_events_total", "Tickets added, and their outcomes.", "what")
	mMade      = counter("ticket_matches_total", "Matches that matchmaking created, backfilled or failed to create.",
		"what")
	mTicketBad = counter("ticket_errors_total",
		"Idempotency keys evicted early because there were too many (key_dropped); other values are always 0.", "what")
	mCycles    = counter("ticket_cycles_total", "Matchmaking cycles.")
	mCycleTime = counter("ticket_cycle_seconds_total", "Total duration of matchmaking cycles.")
	mCycleMost = gauge("ticket_cycle_longest_seconds", "Duration of the longest matchmaking cycle.")
	mChecks    = counter("ticket_ready_checks_total", "Ready checks that were accepted, declined or lapsed.", "outcome")
	mOffences  = counter("ticket_offences_total", "Players who left, missed or declined a match, with leaver_wait.")
	mKept      = counter("ticket_kept_places_total", "Players who kept their place because their match fell through.")
)

// tickets sends off what there is about matchmaking.
func (p putter) tickets(c *vocab.TicketCounters) {
	if c == nil {
		return
	}
	p.value(mTickets, float64(c.Waiting), "waiting")
	p.value(mTickets, float64(c.Proposed), "proposed")
	p.value(mTickets, float64(c.Accepting), "accepting")
	p.value(mChecks, float64(c.Accepted), "accepted")
	p.value(mChecks, float64(c.Declined), "declined")
	p.value(mChecks, float64(c.Lapsed), "lapsed")
	p.value(mOffences, float64(c.Offences))
	p.value(mKept, float64(c.KeptPlaces))
	p.value(mQueues, float64(c.Queues))
	p.value(mBackfills, float64(c.Backfills))
	for what, n := range map[string]uint64{"added": c.Added, "removed": c.Removed, "assigned": c.Assigned, "expired": c.Expired} {
		p.value(mTicketEnd, float64(n), what)
	}
	for what, n := range map[string]uint64{"made": c.Matches, "filled": c.Fills, "failed": c.Failed} {
		p.value(mMade, float64(n), what)
	}
	for what, n := range map[string]uint64{"stray": c.Strays, "queue_lost": c.Lost, "key_dropped": c.KeysDropped} {
		p.value(mTicketBad, float64(n), what)
	}
	p.value(mCycles, float64(c.Cycles))
	p.value(mCycleTime, c.CycleTime.Seconds())
	p.value(mCycleMost, c.LongestCycle.Seconds())
}
