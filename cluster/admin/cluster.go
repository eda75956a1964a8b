package admin

import "github.com/overtime-server/overtime/cluster/internal/base/vocab"

var (
	mAdminLimited = counter("admin_requests_limited_total", "Admin requests refused by the rate limit.")
	mAdminRefused = counter("admin_requests_refused_total",
		"Admin requests refused as unauthorized or forbidden, by problem type.", "reason")
	mReady   = gauge("ready", "1 if the node is ready for players, as reported by /readyz.")
	mCrowded = counter("idle_connections_refused_total",
		"Connections refused by the limit on unauthenticated connections.")
	mSleeping    = gauge("matches_sleeping", "Sleeping matches.")
	mUnprotected = gauge("matches_unprotected",
		"Running matches that would not survive the loss of their node, by reason.", "reason")
	mDifferencesUsed = gauge("differences_budget_used",
		"Share of the node's budget for state differences on its disk and within its zone that is in use.")

	mEntriesRefused = counter("entries_refused_total", "Attempts of players to enter a match that failed, by reason.",
		"reason")
	mStopped = gauge("matches_stopped",
		"Stored matches that this node knows not to run, by reason: failed or unloadable.", "reason")
	mHung = gauge("hung_calls",
		"Calls of game logic that this node has given up because they did not return, by match.", "match")
	mCoresLost   = gauge("cores_lost", "Cores that such calls keep busy until the node restarts.")
	mWorlds      = gauge("worlds", "Worlds in the whole cluster.")
	mWorldsLimit = gauge("worlds_limit", "Maximum number of worlds in the whole cluster.")

	mExits = counter("match_exits_total", "Matches that have left this node, by the way in which they left.",
		"exit")
	mCheckpoints = counter("checkpoints_total", "Checkpoints sent to the store: stored, failed or fenced.", "outcome")
	mClaims      = counter("matches_claimed_total", "Matches continued from the store: woken or revived.", "how")
	mTransfers   = counter("transfers_total", "Transfers sent to other matches: accepted, refused or unknown.",
		"outcome")

	mStored = gauge("matches_stored", "Matches that wait for other nodes: parked, or abandoned (given up).", "state")
	mAway   = gauge("data_folders_away", "Data folders of stopped nodes that may hold parked matches.")
	mFormat = gauge("match_format", "Highest format of this node's running and new matches.")
	mUsed   = gauge("capacity_used", "Demand over the node's capacity, with the players in line; from 1, it is full.")

	mRegion     = gauge("region", "1, with the node's region.", "region")
	mRegionTrip = gauge("region_round_trip_seconds", "Round-trip time from this node to a region.", "to")
	mPings      = counter("player_pings_total", "Pings that players have answered.")
	mPingTime   = counter("player_ping_seconds_total", "Sum of the round-trip times of those pings.")

	mMemoryUsed     = gauge("memory_used_bytes", "Memory in use without garbage, plus what is reserved for failovers.")
	mMemoryLimit    = gauge("memory_limit_bytes", "Memory that the node may use; 0 if no limit is known.")
	mRequestsShed   = counter("requests_shed_total", "Requests of players refused for lack of CPU time.")
	mMemoryRefusals = counter("memory_refusals_total", "Requests for a match or standby refused for lack of memory.")

	mExpires = gauge("certificate_expiry_timestamp_seconds",
		"Unix time at which a listener's certificate expires; 0 if there is none yet.", "listener")
	mIssued = gauge("certificate_issue_timestamp_seconds",
		"Unix time from which a listener's certificate is valid; 0 if there is none yet.", "listener")
	mRenewalFails = gauge("certificate_renewal_failing",
		"1 if the last attempt to obtain or read a listener's certificate failed.", "listener")

	mReports = counter("reports_total", "Reports of players, by outcome: accepted, repeated or evicted.", "outcome")

	mAudit = counter("audit_writes_total",
		"Writes of the audit trail to the store, by outcome: stored, failed or dropped.", "outcome")

	mReplayBytes     = gauge("replay_bytes", "Size of the replays in the data folder.")
	mReplayUnchecked = gauge("replays_unchecked", "Replays on this node that may lack a second copy.")
	mReplayTicks     = counter("replay_ticks_lost_total", "Ticks left out of replays because too many waited.")
	mReplaySegments  = counter("replay_segments_total",
		"Segments of replays, by outcome: stored, lost, damaged, copied, served or shed.", "outcome")

	mMembers = gauge("cluster_members", "Cluster nodes known to this node.", "state")
	mParts   = gauge("cluster_parts",
		"Matches in which this node has a role: owner, standby, witness or candidate.", "part")
	mClusterNow = gauge("cluster_now",
		"Sizes of internal structures such as links, gossip queues and match records, by name.", "what")
	mClusterTotal  = counter("cluster_events_total", "Cluster events, by kind.", "what")
	mClusterErrors = counter("cluster_errors_total", "Cluster errors, by kind.", "what")

	mLobbyAvailable = gauge("lobby_available",
		"1 if tickets, quickplay and idempotency keys are available on this node.")
	mLobbyVoters = gauge("lobby_voters", "Voters of the lobby, as seen by this node.", "state")

	mServiceCalls = counter("service_calls_total",
		"Calls to a service that have ended, by outcome: ok, error, panic, refused or cancelled.", "service", "outcome")
	mServiceSeconds = counter("service_seconds_total", "Time that the function of a service has taken.", "service")
	mServiceRunning = gauge("service_calls_running", "Calls whose function is running.", "service")
	mServiceQueued  = gauge("service_calls_queued", "Calls that wait for their turn.", "service")

	mWebhookPending = gauge("webhook_pending", "Results waiting for webhook delivery.")
	mWebhookOpen    = gauge("webhook_breaker_open",
		"1 while webhook deliveries are paused because the receiver is failing.")
	mWebhookDelivered = counter("webhook_delivered_total", "Results delivered to the webhook.")
	mWebhookFailed    = counter("webhook_failed_attempts_total", "Webhook deliveries that failed and will be retried.")
	mWebhookFailures  = counter("webhook_failures_total", "Failed webhook deliveries, by HTTP status or other cause.",
		"reason")
	mWebhookDropped = counter("webhook_dropped_total",
		"Results dropped without delivery because the queue was full or the disk failed.")
)

// cluster sends off what there is beside this node's own players and matches.
func (p putter) cluster(k *vocab.Counters) {
	ready := 1.0
	if k.NotReady {
		ready = 0
	}
	p.value(mReady, ready)
	p.value(mCrowded, float64(k.Crowded))
	p.value(mSleeping, float64(k.Sleeping))
	p.value(mDifferencesUsed, k.DifferencesUsed)
	labelled(p, mUnprotected, k.Unprotected)
	if _, ok := k.Unprotected["no standby"]; !ok { // so that a healthy node has a series
		p.value(mUnprotected, 0, "no standby")
	}
	labelled(p, mEntriesRefused, k.EntriesRefused)
	labelled(p, mStopped, k.Stopped)
	labelled(p, mHung, k.Hung)
	p.value(mCoresLost, float64(k.CoresLost))
	p.value(mWorlds, float64(k.Worlds))
	p.value(mWorldsLimit, float64(k.MaxWorlds))
	labelled(p, mExits, k.Exits)
	labelled(p, mStored, k.Stored)
	labelled(p, mCheckpoints, k.Checkpoints)
	labelled(p, mClaims, k.Claims)
	labelled(p, mTransfers, k.Transfers)
	labelled(p, mReports, k.Reports)
	labelled(p, mAudit, k.Audit)
	p.value(mReplayBytes, float64(k.Replays.Bytes))
	p.value(mReplayUnchecked, float64(k.Replays.Unchecked))
	p.value(mReplayTicks, float64(k.Replays.TicksLost))
	labelled(p, mReplaySegments, k.Replays.Segments)
	p.value(mAway, float64(k.FoldersAway))
	p.value(mFormat, float64(k.MatchFormat))
	p.value(mUsed, k.CapacityUsed)
	p.value(mRegion, 1, k.Region)
	for region, trip := range k.RoundTrips {
		p.value(mRegionTrip, trip.Seconds(), region)
	}
	pings, pingTime := k.Net.RoundTrips()
	p.value(mPings, float64(pings))
	p.value(mPingTime, pingTime.Seconds())
	p.value(mMemoryUsed, float64(k.MemoryUsed))
	p.value(mMemoryLimit, float64(k.MemoryLimit))
	p.value(mRequestsShed, float64(k.RequestsShed))
	p.value(mMemoryRefusals, float64(k.MemoryRefusals))
	for listener, c := range k.Certificates {
		p.value(mExpires, float64(max(0, c.Expires.Unix())), listener)
		p.value(mIssued, float64(max(0, c.Issued.Unix())), listener)
		p.value(mRenewalFails, float64(min(1, len(c.Problem))), listener)
	}
	if c := k.Cluster; c != nil {
		labelled(p, mMembers, c.Members)
		labelled(p, mParts, c.Parts)
		labelled(p, mClusterNow, c.Gauges)
		labelled(p, mClusterTotal, c.Totals)
		labelled(p, mClusterErrors, c.Errors)
	}
	for name, s := range k.Services {
		p.value(mServiceSeconds, s.Busy.Seconds(), name)
		p.value(mServiceRunning, float64(s.Running), name)
		p.value(mServiceQueued, float64(s.Queued), name)
		for outcome, n := range s.Calls {
			p.value(mServiceCalls, float64(n), name, outcome)
		}
	}
	p.lobby(k.Lobby)
	p.store(k.Store)
	p.webhook(k.Webhook)
	labelled(p, mWebhookFailures, k.WebhookFailures)
}

func (p putter) lobby(l *vocab.LobbyCounters) {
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

func (p putter) webhook(w *vocab.WebhookCounters) {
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
