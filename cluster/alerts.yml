# Alert rules for Prometheus: name this file under rule_files. Each description says what to do;
# docs/operations/monitoring.md says more.
groups:
  - name: overtime
    rules:
      - alert: OvertimePlayersGone
        expr: sum by (job) (overtime_players) < 0.5 * max by (job) (max_over_time(sum by (job) (overtime_players)[10m:1m])) and max by (job) (max_over_time(sum by (job) (overtime_players)[10m:1m])) > 20
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The player count fell by more than half in 10 minutes
          description: Try to join a match yourself. If you cannot, check the load balancer and the certificate, then the nodes' logs. If you can, check what changed in the game.

      # A dead node cannot report itself. These two rules expect a scrape job whose name contains "overtime".
      - alert: OvertimeNodeDown
        expr: up{job=~".*overtime.*"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Prometheus cannot scrape node {{ $labels.instance }}
          description: Check that the process runs, and that Prometheus reaches its admin listener with the read key.

      - alert: OvertimeNoNodes
        expr: absent(up{job=~".*overtime.*"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Prometheus has no Overtime node to scrape
          description: All nodes have left service discovery, or the name of the scrape job does not contain "overtime".

      - alert: OvertimeNodeDied
        expr: max by (job) (increase(overtime_cluster_events_total{what="member_died"}[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: A node has failed or is partitioned from the cluster
          description: Its protected matches have failed over. Find the cause in its log, or in the kernel log if it ran out of memory. Restart it so that matches are protected again.

      - alert: OvertimeNodeNotReady
        expr: overtime_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} is not ready for players
          description: Its /readyz, its log and the console say why. DELETE /v1/nodes/{id}/drain undoes a drain.

      - alert: OvertimeMatchmakingDown
        expr: overtime_lobby_available == 0 and overtime_ready == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Tickets, quickplay and idempotency keys fail on {{ $labels.instance }}
          description: GET /v1/lobby names the cause. Repair the network or start nodes. If hosts are gone for good, POST /v1/lobby/remove-dead-nodes restores the quorum.

      - alert: OvertimeMatchesUnprotected
        expr: sum by (job, reason) (overtime_matches_unprotected) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} matches would not survive the loss of their node: {{ $labels.reason }}"
          description: Run at least three ready nodes with the same version of the game and a low round-trip time between them. If the reason names Save and Load, GET /v1/problems names the game to fix.

      # A node reports matches as lost right at its start, possibly before the first scrape.
      - alert: OvertimeMatchesLost
        expr: increase(overtime_match_exits_total{exit="lost"}[15m]) > 0 or overtime_match_exits_total{exit="lost"} > 0 and on (job, instance) time() - process_start_time_seconds < 900
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} has lost matches
          description: Its log has the cause of each ("match lost"), and GET /v1/results lists them.

      - alert: OvertimeMatchesAbandoned
        expr: increase(overtime_match_exits_total{exit="given up"}[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} has given matches up for lack of a quorum
          description: Restore the network or the nodes that it cannot reach. With --data the matches then continue.

      - alert: OvertimeMatchesWait
        expr: overtime_matches_stored > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} {{ $labels.state }} matches on {{ $labels.instance }} wait for other nodes"
          description: Start the missing nodes on their data folders. After 10 minutes the matches may be lost.

      - alert: OvertimeParkedMatchesAway
        expr: max by (job) (overtime_data_folders_away) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A stopped node may hold parked matches
          description: Start it on its data folder. A real-time match is lost after 10 minutes.

      # Several nodes may know of the same match.
      - alert: OvertimeMatchesStopped
        expr: max by (job, reason) (overtime_matches_stopped) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} worlds or stored matches do not run: {{ $labels.reason }}"
          description: GET /v1/problems names them and their errors. Deploy a fix, roll back, or restore an earlier state.

      - alert: OvertimeGameLogicHangs
        expr: sum by (job, instance) (overtime_hung_calls) > 0
        labels: {severity: critical}
        annotations:
          summary: "Game logic on {{ $labels.instance }} has not returned from {{ $value }} calls"
          description: GET /v1/problems names the matches and the lines of code. Deploy a fix. Only a restart of the node frees the cores of endless loops.

      - alert: OvertimePlayersLockedOut
        expr: sum by (job, reason) (increase(overtime_entries_refused_total{reason=~"world-failed|unloadable|save-held|save-too-large|save-unfit|join-failed|world-limit|server-full"}[5m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "Players cannot enter their matches: {{ $labels.reason }}"
          description: GET /v1/problems says what to do about each reason.

      # A few of these refusals are normal.
      - alert: OvertimeEntriesRefused
        expr: sum by (job, reason) (increase(overtime_entries_refused_total{reason!~"world-failed|unloadable|save-held|save-too-large|save-unfit|join-failed|world-limit|server-full"}[5m])) > on (job) group_left 0.05 * sum by (job) (increase(overtime_joins_total[5m]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "More than 5% of entries are refused: {{ $labels.reason }}"
          description: GET /v1/problems says what to do about each reason.

      - alert: OvertimeWorldsNearLimit
        expr: max by (job) (overtime_worlds / overtime_worlds_limit) >= 0.9
        labels: {severity: warning}
        annotations:
          summary: The worlds use {{ $value | humanizePercentage }} of --max-worlds
          description: At the limit, players cannot enter a new name. Raise --max-worlds, or delete worlds.

      - alert: OvertimeCapacityLow
        expr: avg by (job) (overtime_capacity_used) > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The nodes use {{ $value | humanizePercentage }} of their capacity
          description: Add a node. From 100%, new players wait in line.

      - alert: OvertimeMemoryShort
        expr: overtime_memory_used_bytes / (overtime_memory_limit_bytes > 0) >= 0.7 or increase(overtime_memory_refusals_total[3m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses matches for lack of memory"
          description: Add memory or a node. If the use keeps growing, /debug/pprof/heap shows where it goes.

      # Tools renew with a third of the lifetime left. The rule also holds for certificates that last only days.
      - alert: OvertimeCertificateExpires
        expr: overtime_certificate_expiry_timestamp_seconds - time() < clamp_max((overtime_certificate_expiry_timestamp_seconds - overtime_certificate_issue_timestamp_seconds) / 4, 14 * 86400)
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: The certificate for {{ $labels.listener }} on {{ $labels.instance }} is missing or expires soon
          description: Renew it. With --domain, the console and the log say why the order fails.

      - alert: OvertimeCertificateRenewalFails
        expr: overtime_certificate_renewal_failing == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} cannot obtain or read a new certificate for {{ $labels.listener }}
          description: The console and the log have the reason.

      - alert: OvertimeTicksLate
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(overtime_tick_lateness_seconds_bucket[5m]))) > 0.01
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Ticks on {{ $labels.instance }} begin up to {{ $value | humanizeDuration }} late
          description: The node is short of CPU. Lower --max-matches or add a node, and check for other processes on that machine.

      - alert: OvertimeTicksDropped
        expr: sum by (job, instance, game) (rate(overtime_ticks_dropped_total[5m])) > 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Matches of {{ $labels.game }} on {{ $labels.instance }} are dropping ticks
          description: Drain the node if other nodes have capacity. If only some matches are slow (the console shows tick times), profile the game with /debug/pprof/profile.

      - alert: OvertimeRulesFail
        expr: sum by (job, game, kind) (increase(overtime_game_errors_total{kind!~"event_waits|save_near_limit"}[10m])) > 0
        labels: {severity: critical}
        annotations:
          summary: Game {{ $labels.game }} is failing ({{ $labels.kind }})
          description: The log names the match, the event, and where the game panicked or whose save cannot be written. With --record, overtime replay reproduces the match.

      - alert: OvertimeProgressAtRisk
        expr: sum by (job, game, kind) (increase(overtime_game_errors_total{kind=~"event_waits|save_near_limit"}[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Game {{ $labels.game }} has events that wait, or nearly full saves ({{ $labels.kind }})
          description: The log names the event or the player. Deploy a version that handles the event, bounds the save, or sets Def.LargeSaves.

      - alert: OvertimeStateDiffers
        expr: sum by (job) (rate(overtime_keyframe_requests_total[10m])) > 0.001 * sum by (job) (overtime_players) and sum by (job) (rate(overtime_keyframe_requests_total[10m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Clients keep requesting keyframes
          description: Their state is out of sync with the server's. Look for an outdated client, or for a proxy that alters messages.

      - alert: OvertimeConnectionsBreak
        expr: 60 * sum by (job) (rate(overtime_closes_total{code=~"4007|4008|4009|4011"}[5m])) > 0.05 * sum by (job) (overtime_players) and sum by (job) (overtime_players) > 20
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: More than 5% of players are disconnected each minute
          description: "The close codes say why. 4009 and 4011: check the network and proxy timeouts. 4008: a client sends too much."

      - alert: OvertimeTicketsExpire
        expr: sum by (job) (increase(overtime_ticket_events_total{what="expired"}[15m])) > 0.1 * sum by (job) (increase(overtime_ticket_events_total{what="added"}[15m])) and sum by (job) (increase(overtime_ticket_events_total{what="expired"}[15m])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: More than 10% of matchmaking tickets expire
          description: The console explains why each queue's oldest ticket is waiting. Relax that queue's configuration, or find out why its matches cannot be created.

      - alert: OvertimeResultsWait
        expr: sum by (job, instance) (overtime_webhook_pending) > 0 and sum by (job, instance) (increase(overtime_webhook_failed_attempts_total[15m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} results on {{ $labels.instance }} cannot be delivered to the webhook"
          description: The console and GET /v1/deliveries say why. Results are kept and retried until the receiver responds with a status from 200 to 299.

      - alert: OvertimeResultsLost
        expr: sum by (job, instance) (increase(overtime_webhook_dropped_total[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: Results on {{ $labels.instance }} were dropped without delivery
          description: The disk failed, or more than 10,000 results were queued. GET /v1/results still has the last 1,000 of each node; import them manually.

      - alert: OvertimeStoreUnavailable
        expr: overtime_store_available == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} cannot write to the store
          description: GET /v1/store and the console name the cause. Results and saves wait in the spool meanwhile, and players cannot enter games with saves.

      - alert: OvertimeStoreErrors
        expr: increase(overtime_store_errors_total[10m]) > 5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Store queries on {{ $labels.instance }} keep failing
          description: The node's log has the errors. Check the database's load, its connection limit and the privileges of the role.

      - alert: OvertimeStoreBehind
        expr: overtime_store_spool_oldest_seconds > 600
        labels: {severity: warning}
        annotations:
          summary: A result or save on {{ $labels.instance }} has waited {{ $value | humanizeDuration }} for the store
          description: The database is down or too slow, or rejects this write. GET /v1/store says which. Keep the node's data folder until the spool is empty.

      - alert: OvertimeRoundsUncounted
        expr: increase(overtime_on_result_failures_total[15m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The game's OnResult keeps failing on {{ $labels.instance }}
          description: Scores and ratings wait for a day, and are then incomplete. The node's log has the error.

      - alert: OvertimeDeletionsIncomplete
        expr: increase(overtime_on_delete_failures_total[15m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The game's OnDelete keeps failing on {{ $labels.instance }}
          description: Worlds may still have data of deleted players. The node's log has the error.

      - alert: OvertimeStoreSpoolFilling
        expr: overtime_store_spooled > 0.5 * overtime_store_spool_limit
        labels: {severity: critical}
        annotations:
          summary: The store's spool on {{ $labels.instance }} is more than half full
          description: Bring the database back. When the spool is full, matches that end lose their last results and saves.

      - alert: OvertimeStoreWritesLost
        expr: increase(overtime_store_lost_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: Results or saves on {{ $labels.instance }} were lost
          description: The store's spool was full when their matches ended. The node's log names the matches.
