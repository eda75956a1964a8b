package admin

var (
	mAdminLimited = counter("admin_requests_limited_total", "Requests of operators refused by the rate limit.")
	mAdminRefused = counter("admin_requests_refused_total", "Requests of operators refused for who made them, by type of problem.", "reason")
	mReady        = gauge("ready", "1 while players may be sent to this node, as /readyz says.")
	mCrowded      = counter("idle_connections_refused_total", "Connections refused because too many were open that had not become players.")
	mSleeping     = gauge("matches_sleeping", "Matches that hibernate.")
	mUnprotected  = gauge("matches_unprotected", "Running matches that would not survive the death of their node, by reason.", "reason")

	mMembers       = gauge("cluster_members", "Nodes that this node knows of.", "state")
	mParts         = gauge("cluster_parts", "Matches that this node has a part in: as their owner, or as standby, witness or candidate.", "part")
	mClusterNow    = gauge("cluster_now", "Links, queues of gossip, records of matches and the like, by name.", "what")
	mClusterTotal  = counter("cluster_events_total", "Things that happened between nodes.", "what")
	mClusterErrors = counter("cluster_errors_total", "Things that went wrong between nodes.", "what")

	mLobbyAvailable = gauge("lobby_available", "1 while tickets, quickplay and idempotency keys work on this node.")
	mLobbyVoters    = gauge("lobby_voters", "Nodes that hold the lobby's state, as this node sees them.", "state")

	mWebhookPending   = gauge("webhook_pending", "Results that wait to be delivered.")
	mWebhookOpen      = gauge("webhook_breaker_open", "1 while the receiver of results is left alone because it failed.")
	mWebhookDelivered = counter("webhook_delivered_total", "Results delivered.")
	mWebhookFailed    = counter("webhook_failed_attempts_total", "Deliveries that failed and are tried again.")
	mWebhookFailures  = counter("webhook_failures_total", "Deliveries that failed, by the receiver's status, or what else was wrong.", "reason")
	mWebhookDropped   = counter("webhook_dropped_total", "Results that will not be delivered: too many waited, or the disk failed.")
)

// cluster sends off what there is beside this node's own players and matches.
func (p putter) cluster(k *Counters) {
	ready := 1.0
	if k.NotReady {
		ready = 0
	}
	p.value(mReady, ready)
	p.value(mCrowded, float64(k.Crowded))
	p.value(mSleeping, float64(k.Sleeping))
	labelled(p, mUnprotected, k.Unprotected)
	if c := k.Cluster; c != nil {
		labelled(p, mMembers, c.Members)
		labelled(p, mParts, c.Parts)
		labelled(p, mClusterNow, c.Gauges)
		labelled(p, mClusterTotal, c.Totals)
		labelled(p, mClusterErrors, c.Errors)
	}
	p.lobby(k.Lobby)
	p.webhook(k.Webhook)
	labelled(p, mWebhookFailures, k.WebhookFailures)
}

func (p putter) lobby(l *LobbyCounters) {
	if l == nil {
		return
	}
	available := 0.0
	if l.Available {
		available = 1
	}
	p.value(mLobbyAvailable, available)
	labelled(p, mLobbyVoters, map[string]int{"reachable": l.Reachable, "unreachable": max(0, l.Voters-l.Reachable)})
}

func (p putter) webhook(w *WebhookCounters) {
	if w == nil {
		return
	}
	open := 0.0
	if w.Open {
		open = 1
	}
	p.value(mWebhookPending, float64(w.Pending))
	p.value(mWebhookOpen, open)
	p.value(mWebhookDelivered, float64(w.Delivered))
	p.value(mWebhookFailed, float64(w.Attempts))
	p.value(mWebhookDropped, float64(w.Dropped))
}
