# promtool test rules alerts_test.yml: which alerts fire in a cluster that is well, and in one where everything is wrong. Values come once a minute.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: healthy, with a deploy node by node
    interval: 1m
    input_series:
      - {series: 'up{job="overtime", instance="a"}', values: '1x30 0 1x59'}
      - {series: 'up{job="database", instance="d"}', values: '0x90'}
      - {series: 'overtime_players{job="overtime", instance="a"}', values: '100+1x90'}
      - {series: 'overtime_ready{job="overtime", instance="a"}', values: '1x30 0x2 1x57'}
      - {series: 'overtime_lobby_available{job="overtime", instance="a"}', values: '1x30 0x2 1x20 0 1x35'}
      - {series: 'overtime_cluster_events_total{job="overtime", instance="a", what="member_died"}', values: '0x90'}
      - {series: 'overtime_matches_unprotected{job="overtime", instance="a", reason="no standby"}', values: '0x30 3 0x60'}
      - {series: 'overtime_tick_lateness_seconds_bucket{job="overtime", instance="a", game="arena", le="0.001"}', values: '0+1000x90'}
      - {series: 'overtime_tick_lateness_seconds_bucket{job="overtime", instance="a", game="arena", le="+Inf"}', values: '0+1001x90'}
      - {series: 'overtime_ticks_dropped_total{job="overtime", instance="a", game="arena"}', values: '0x30 5x60'}
      - {series: 'overtime_game_errors_total{job="overtime", instance="a", game="arena", kind="panic"}', values: '0x90'}
      - {series: 'overtime_keyframe_requests_total{job="overtime", instance="a"}', values: '0x30 20x60'}
      - {series: 'overtime_closes_total{job="overtime", instance="a", code="4009"}', values: '0+2x90'}
      - {series: 'overtime_ticket_events_total{job="overtime", instance="a", what="added"}', values: '0+60x90'}
      - {series: 'overtime_ticket_events_total{job="overtime", instance="a", what="expired"}', values: '0+1x90'}
      - {series: 'overtime_webhook_pending{job="overtime", instance="a"}', values: '1x90'}
      - {series: 'overtime_webhook_failed_attempts_total{job="overtime", instance="a"}', values: '0x30 3x60'}
      - {series: 'overtime_webhook_dropped_total{job="overtime", instance="a"}', values: '0x90'}
    promql_expr_test:
      - {expr: 'count(count_over_time(ALERTS{alertstate="firing"}[90m])) or vector(0)', eval_time: 90m, exp_samples: [{labels: '{}', value: 0}]}

  - name: everything is wrong from the half hour on
    interval: 1m
    input_series:
      - {series: 'up{job="overtime", instance="a"}', values: '1x90'}
      - {series: 'overtime_players{job="overtime", instance="a"}', values: '100x30 40x60'}
      - {series: 'overtime_ready{job="overtime", instance="a"}', values: '1x30 0x60'}
      - {series: 'overtime_cluster_events_total{job="overtime", instance="a", what="member_died"}', values: '0x30 1x60'}
      - {series: 'overtime_matches_unprotected{job="overtime", instance="a", reason="no standby"}', values: '0x30 3x60'}
      - {series: 'overtime_tick_lateness_seconds_bucket{job="overtime", instance="a", game="arena", le="0.02"}', values: '0+900x90'}
      - {series: 'overtime_tick_lateness_seconds_bucket{job="overtime", instance="a", game="arena", le="0.05"}', values: '0+1000x90'}
      - {series: 'overtime_tick_lateness_seconds_bucket{job="overtime", instance="a", game="arena", le="+Inf"}', values: '0+1000x90'}
      - {series: 'overtime_ticks_dropped_total{job="overtime", instance="a", game="arena"}', values: '0x30 0+60x60'}
      - {series: 'overtime_game_errors_total{job="overtime", instance="a", game="arena", kind="panic"}', values: '0x30 1x60'}
      - {series: 'overtime_game_errors_total{job="overtime", instance="a", game="arena", kind="save_near_limit"}', values: '0x30 1x60'}
      - {series: 'overtime_keyframe_requests_total{job="overtime", instance="a"}', values: '0x30 0+60x60'}
      - {series: 'overtime_closes_total{job="overtime", instance="a", code="4009"}', values: '0x30 0+30x60'}
      - {series: 'overtime_ticket_events_total{job="overtime", instance="a", what="added"}', values: '0+60x90'}
      - {series: 'overtime_ticket_events_total{job="overtime", instance="a", what="expired"}', values: '0x30 0+20x60'}
      - {series: 'overtime_webhook_pending{job="overtime", instance="a"}', values: '0x30 9x60'}
      - {series: 'overtime_webhook_failed_attempts_total{job="overtime", instance="a"}', values: '0x30 0+1x60'}
      - {series: 'overtime_webhook_dropped_total{job="overtime", instance="a"}', values: '0x30 1x60'}
    promql_expr_test:
      - expr: count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[90m]))
        eval_time: 90m
        exp_samples:
          - {labels: '{alertname="OvertimePlayersGone"}', value: 1}
          - {labels: '{alertname="OvertimeNodeDied"}', value: 1}
          - {labels: '{alertname="OvertimeNodeNotReady"}', value: 1}
          - {labels: '{alertname="OvertimeMatchesUnprotected"}', value: 1}
          - {labels: '{alertname="OvertimeTicksLate"}', value: 1}
          - {labels: '{alertname="OvertimeTicksDropped"}', value: 1}
          - {labels: '{alertname="OvertimeRulesFail"}', value: 1}
          - {labels: '{alertname="OvertimeProgressAtRisk"}', value: 1}
          - {labels: '{alertname="OvertimeStateDiffers"}', value: 1}
          - {labels: '{alertname="OvertimeConnectionsBreak"}', value: 1}
          - {labels: '{alertname="OvertimeTicketsExpire"}', value: 1}
          - {labels: '{alertname="OvertimeResultsWait"}', value: 1}
          - {labels: '{alertname="OvertimeResultsLost"}', value: 1}

  - name: players are locked out for twenty minutes, and the alerts end with that
    interval: 1m
    input_series:
      - {series: 'up{job="overtime", instance="a"}', values: '1x60'}
      - {series: 'overtime_joins_total{job="overtime", instance="a"}', values: '0+100x60'}
      - {series: 'overtime_matches_stopped{job="overtime", instance="a", reason="failed"}', values: '0x10 1x20 0x30'}
      - {series: 'overtime_entries_refused_total{job="overtime", instance="a", reason="save-held"}', values: '0x10 0+1x20 20x30'}
      - {series: 'overtime_entries_refused_total{job="overtime", instance="a", reason="match-full"}', values: '0x10 0+30x20 600+1x30'}
      - {series: 'overtime_hung_calls{job="overtime", instance="a", match="w1"}', values: '_x10 1x20 stale'}
      - {series: 'overtime_worlds{job="overtime", instance="a"}', values: '10x10 95x20 50x30'}
      - {series: 'overtime_worlds_limit{job="overtime", instance="a"}', values: '100x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="OvertimeMatchesStopped"}', value: 1}
          - {labels: '{alertname="OvertimeGameLogicHangs"}', value: 1}
          - {labels: '{alertname="OvertimePlayersLockedOut"}', value: 1}
          - {labels: '{alertname="OvertimeEntriesRefused"}', value: 1}
          - {labels: '{alertname="OvertimeWorldsNearLimit"}', value: 1}
      - {expr: 'count(ALERTS) or vector(0)', eval_time: 40m, exp_samples: [{labels: '{}', value: 0}]}

  - name: the only node is down, and later leaves service discovery
    interval: 1m
    input_series:
      - {series: 'up{job="overtime", instance="a"}', values: '1x10 0x10 stale'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="OvertimeNodeDown"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="OvertimeNoNodes"}', value: 1}]

  - name: a ready node has lost the lobby's quorum, and another one is still starting
    interval: 1m
    input_series:
      - {series: 'up{job="overtime", instance="a"}', values: '1x20'}
      - {series: 'overtime_ready{job="overtime", instance="a"}', values: '1x20'}
      - {series: 'overtime_lobby_available{job="overtime", instance="a"}', values: '1x10 0x10'}
      - {series: 'overtime_ready{job="overtime", instance="b"}', values: '_x10 0x10'}
      - {series: 'overtime_lobby_available{job="overtime", instance="b"}', values: '_x10 0x10'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples: [{labels: '{alertname="OvertimeMatchmakingDown", instance="a"}', value: 1}]

  - name: certificates, capacity and stored matches; a is well, b is not, and c has just started
    interval: 1m
    input_series:
      - {series: 'up{job="overtime", instance="a"}', values: '1x60'}
      - {series: 'overtime_certificate_issue_timestamp_seconds{job="overtime", instance="a"}', values: '-259200x60'}
      - {series: 'overtime_certificate_expiry_timestamp_seconds{job="overtime", instance="a"}', values: '259200x60'}
      - {series: 'overtime_certificate_issue_timestamp_seconds{job="overtime", instance="b"}', values: '-7000000x60'}
      - {series: 'overtime_certificate_expiry_timestamp_seconds{job="overtime", instance="b"}', values: '700000x60'}
      - {series: 'overtime_certificate_renewal_failing{job="overtime", instance="b"}', values: '1x60'}
      - {series: 'overtime_match_exits_total{job="overtime", instance="a", exit="lost"}', values: '3x60'}
      - {series: 'process_start_time_seconds{job="overtime", instance="a"}', values: '0x60'}
      - {series: 'overtime_match_exits_total{job="overtime", instance="b", exit="lost"}', values: '0x50 1x9'}
      - {series: 'overtime_match_exits_total{job="overtime", instance="b", exit="given up"}', values: '0x50 1x9'}
      - {series: 'overtime_matches_stored{job="overtime", instance="b", state="abandoned"}', values: '0x50 1x9'}
      - {series: 'overtime_match_exits_total{job="overtime", instance="c", exit="lost"}', values: '_x55 2x5'}
      - {series: 'process_start_time_seconds{job="overtime", instance="c"}', values: '_x55 3290x5'}
      - {series: 'overtime_data_folders_away{job="overtime", instance="a"}', values: '0x50 1x9'}
      - {series: 'overtime_capacity_used{job="overtime", instance="a"}', values: '0.9x60'}
      - {series: 'overtime_memory_used_bytes{job="overtime", instance="a"}', values: '75x60'}
      - {series: 'overtime_memory_limit_bytes{job="overtime", instance="a"}', values: '100x60'}
      - {series: 'overtime_memory_used_bytes{job="overtime", instance="b"}', values: '60x60'}
      - {series: 'overtime_memory_limit_bytes{job="overtime", instance="b"}', values: '100x60'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples:
          - {labels: '{alertname="OvertimeCertificateExpires", instance="b"}', value: 1}
          - {labels: '{alertname="OvertimeCertificateRenewalFails", instance="b"}', value: 1}
          - {labels: '{alertname="OvertimeMatchesLost", instance="b"}', value: 1}
          - {labels: '{alertname="OvertimeMatchesLost", instance="c"}', value: 1}
          - {labels: '{alertname="OvertimeMatchesAbandoned", instance="b"}', value: 1}
          - {labels: '{alertname="OvertimeMatchesWait", instance="b"}', value: 1}
          - {labels: '{alertname="OvertimeParkedMatchesAway"}', value: 1}
          - {labels: '{alertname="OvertimeCapacityLow"}', value: 1}
          - {labels: '{alertname="OvertimeMemoryShort", instance="a"}', value: 1}

  - name: node a sees a switchover of the database, and node b loses it for good
    interval: 1m
    input_series:
      - {series: 'up{job="overtime", instance="a"}', values: '1x60'}
      - {series: 'overtime_store_available{job="overtime", instance="a"}', values: '1x10 0 1x49'}
      - {series: 'overtime_store_errors_total{job="overtime", instance="a"}', values: '0x10 40x50'}
      - {series: 'overtime_store_spool_oldest_seconds{job="overtime", instance="a"}', values: '0x10 50 0x49'}
      - {series: 'overtime_store_available{job="overtime", instance="b"}', values: '1x10 0x50'}
      - {series: 'overtime_store_errors_total{job="overtime", instance="b"}', values: '0x10 0+2x50'}
      - {series: 'overtime_store_spool_oldest_seconds{job="overtime", instance="b"}', values: '0x10 0+60x50'}
      - {series: 'overtime_store_spooled{job="overtime", instance="b"}', values: '0x10 0+2000x50'}
      - {series: 'overtime_store_spool_limit{job="overtime", instance="b"}', values: '100000x60'}
      - {series: 'overtime_store_lost_total{job="overtime", instance="b"}', values: '0x55 3x5'}
    promql_expr_test:
      - expr: count by (alertname, instance) (count_over_time(ALERTS{alertstate="firing"}[60m]))
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="OvertimeStoreUnavailable", instance="b"}', value: 1}
          - {labels: '{alertname="OvertimeStoreErrors", instance="b"}', value: 1}
          - {labels: '{alertname="OvertimeStoreBehind", instance="b"}', value: 1}
          - {labels: '{alertname="OvertimeStoreSpoolFilling", instance="b"}', value: 1}
          - {labels: '{alertname="OvertimeStoreWritesLost", instance="b"}', value: 1}
