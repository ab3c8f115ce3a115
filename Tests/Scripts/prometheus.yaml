# For prometheus.sh. An instance is healthy for ten minutes, and then has every fault.
rule_files: [../../Samples/Prometheus/alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="tern"}', values: 1x10 0x30}
      - {series: 'redis_tern_has_leader{job="tern"}', values: 1x10 0x30}
      - {series: 'redis_tern_failure_tolerance{job="tern"}', values: 1x10 0x30}
      - {series: 'redis_tern_voters{job="tern"}', values: 3x40}
      - {series: 'redis_tern_leader_changes_total{job="tern"}', values: 0x10 0+1x30}
      - {series: 'redis_tern_uncertain_replies_total{job="tern"}', values: 0x10 0+1x30}
      - {series: 'redis_tern_commit_duration_seconds_bucket{job="tern",le="0.1"}', values: 0+100x10 1090+90x30}
      - {series: 'redis_tern_commit_duration_seconds_bucket{job="tern",le="1.0"}', values: 0+100x40}
      - {series: 'redis_tern_commit_duration_seconds_bucket{job="tern",le="+Inf"}', values: 0+100x40}
      - {series: 'redis_tern_sync_duration_seconds_bucket{job="tern",le="0.1"}', values: 0+100x10 1090+90x30}
      - {series: 'redis_tern_sync_duration_seconds_bucket{job="tern",le="1.0"}', values: 0+100x40}
      - {series: 'redis_tern_sync_duration_seconds_bucket{job="tern",le="+Inf"}', values: 0+100x40}
      - {series: 'redis_tern_conflicts_total{job="tern"}', values: 0+60x10 9000+9000x30}
      - {series: 'redis_tern_unreadable_records{job="tern"}', values: 0x10 1x30}
      - {series: 'redis_memory_used_rss_bytes{job="tern"}', values: 70x10 80x30}
      - {series: 'redis_total_system_memory_bytes{job="tern"}', values: 100x40}
      - {series: 'redis_tern_backup_lag_seconds{job="tern"}', values: 1x10 60+60x30}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="TernDown"}', value: 1}
          - {labels: '{alertname="TernNoLeader"}', value: 1}
          - {labels: '{alertname="TernAtRisk"}', value: 1}
          - {labels: '{alertname="TernFrequentElections"}', value: 1}
          - {labels: '{alertname="TernUncertainWrites"}', value: 1}
          - {labels: '{alertname="TernSlowCommits"}', value: 1}
          - {labels: '{alertname="TernSlowDisk"}', value: 1}
          - {labels: '{alertname="TernManyConflicts"}', value: 1}
          - {labels: '{alertname="TernUnreadableRecords"}', value: 1}
          - {labels: '{alertname="TernMemoryNearlyFull"}', value: 1}
          - {labels: '{alertname="TernBackupLags"}', value: 1}
