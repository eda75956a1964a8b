# Alert rules for Prometheus: name this file under rule_files. Each description says what to do; OPERATE.md beside it says more.
groups:
  - name: overtime
    rules:
      - alert: OvertimePlayersGone
        expr: sum by (job) (overtime_players) < 0.5 * max by (job) (max_over_time(sum by (job) (overtime_players)[10m:1m])) and max by (job) (max_over_time(sum by (job) (overtime_players)[10m:1m])) > 20
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Half of the players have gone within ten minutes
          description: Try to join a match yourself. If you cannot, look at the proxy and the certificate in front of the nodes, then at the nodes' log; if you can, look at what changed in the game.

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
          summary: A node died or is cut off from the others
          description: Its matches went on elsewhere. Look why it ended (its log, the kernel's log for want of memory), and start it again, so that matches are protected.

      - alert: OvertimeNodeNotReady
        expr: overtime_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} takes no players
          description: Its /readyz, its log and the console say why. A node that was drained on purpose takes players again when it is restarted.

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
          summary: "{{ $value }} matches would not survive the death of their node: {{ $labels.reason }}"
          description: Start nodes until there are three that are ready, with the same version of the rules and near each other.

      - alert: OvertimeTicksLate
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(overtime_tick_lateness_seconds_bucket[5m]))) > 0.01
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Ticks on {{ $labels.instance }} begin up to {{ $value | humanizeDuration }} late
          description: The node has too little processor time. Lower --max-matches or add a node; see whether something else runs on that machine.

      - alert: OvertimeTicksDropped
        expr: sum by (job, instance, game) (rate(overtime_ticks_dropped_total[5m])) > 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Matches of {{ $labels.game }} on {{ $labels.instance }} run slower than they should
          description: Drain the node if others have room. If single matches are slow (the console shows their ticks), a profile from /debug/pprof/profile says what the rules spend time on.

      - alert: OvertimeRulesFail
        expr: sum by (job, game, kind) (increase(overtime_game_errors_total[10m])) > 0
        labels: {severity: critical}
        annotations:
          summary: The rules of {{ $labels.game }} fail ({{ $labels.kind }})
          description: The log has the stack of the panic and the match. With --record, overtime replay plays the match again up to there.

      - alert: OvertimeStateDiffers
        expr: sum by (job) (rate(overtime_keyframe_requests_total[10m])) > 0.001 * sum by (job) (overtime_players) and sum by (job) (rate(overtime_keyframe_requests_total[10m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Clients ask for whole states again and again
          description: What they computed differs from the server's state. Look for an outdated client, or for a proxy that changes messages.

      - alert: OvertimeConnectionsBreak
        expr: 60 * sum by (job) (rate(overtime_closes_total{code=~"4007|4008|4009|4011"}[5m])) > 0.05 * sum by (job) (overtime_players) and sum by (job) (overtime_players) > 20
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: More than one in twenty players loses the connection each minute
          description: "The close codes say why. 4009 and 4011: look at the network and at the timeouts of proxies. 4008: a client sends too much."

      - alert: OvertimeTicketsExpire
        expr: sum by (job) (increase(overtime_ticket_events_total{what="expired"}[15m])) > 0.1 * sum by (job) (increase(overtime_ticket_events_total{what="added"}[15m])) and sum by (job) (increase(overtime_ticket_events_total{what="expired"}[15m])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: More than one in ten parties finds no match
          description: The console says of each queue why the one waits that waits the longest. Widen the rules of that queue, or see why its matches cannot be made.

      - alert: OvertimeResultsWait
        expr: sum by (job, instance) (overtime_webhook_pending) > 0 and sum by (job, instance) (increase(overtime_webhook_failed_attempts_total[15m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} results on {{ $labels.instance }} are not taken by their receiver"
          description: The console and GET /v1/deliveries say why. They are kept and sent again until the receiver answers with a status from 200 to 299.

      - alert: OvertimeResultsLost
        expr: sum by (job, instance) (increase(overtime_webhook_dropped_total[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: Results on {{ $labels.instance }} were given up
          description: The disk failed, or more than 10,000 waited. GET /v1/results still has the last 1,000 of each node; read them into your database by hand.
