# Alerts for the /metrics of the console. Name this file under rule_files in prometheus.yml. See Operating.md in the documentation.
groups:
  - name: tern
    rules:
      - alert: TernDown
        expr: up{job="tern"} == 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: The instance does not answer.}
      - alert: TernNoLeader
        expr: redis_tern_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: The instance reaches no leader. Run tern-server --doctor.}
      - alert: TernAtRisk
        expr: redis_tern_failure_tolerance == 0 and redis_tern_voters > 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: The cluster cannot spare a voter. Run tern-server --doctor.}
      - alert: TernMembersDiffer
        expr: redis_tern_check_differing_members > 0
        labels: {severity: critical}
        annotations: {summary: The members have different data. Run tern-server --doctor.}
      - alert: TernCheckFoundProblem
        expr: increase(redis_tern_check_problems[1h]) > 0
        labels: {severity: warning}
        annotations: {summary: A check has found damaged files or different data. See the log.}
      - alert: TernFrequentElections
        expr: increase(redis_tern_leader_changes_total[15m]) > 5
        labels: {severity: warning}
        annotations: {summary: The leader changes more often than a deploy explains.}
      - alert: TernUncertainWrites
        expr: rate(redis_tern_uncertain_replies_total[5m]) > 0
        for: 10m
        labels: {severity: critical}
        annotations: {summary: Writes keep failing to reach a quorum in time.}
      - alert: TernSlowCommits
        expr: histogram_quantile(0.99, rate(redis_tern_commit_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations: {summary: More than 1 % of the commits take over 500 ms.}
      - alert: TernSlowDisk
        expr: histogram_quantile(0.99, rate(redis_tern_sync_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations: {summary: More than 1 % of the syncs take over 250 ms.}
      - alert: TernManyConflicts
        expr: rate(redis_tern_conflicts_total[5m]) > 100
        for: 15m
        labels: {severity: warning}
        annotations: {summary: Transactions compete for the same keys.}
      - alert: TernUnreadableRecords
        expr: redis_tern_unreadable_records > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: A collection has values that the program cannot read.}
      - alert: TernMemoryNearlyFull
        expr: redis_memory_used_rss_bytes / redis_total_system_memory_bytes > 0.75
        for: 10m
        labels: {severity: warning}
        annotations: {summary: The process uses more than 75 % of its memory.}
      - alert: TernBackupLags
        expr: redis_tern_backup_lag_seconds > 300
        for: 5m
        labels: {severity: warning}
        annotations: {summary: The backup lacks more than five minutes of writes.}
