# Alerting rules for engines that run with --metrics. List this file under rule_files in
# prometheus.yml, and name the scrape job "foreshard".
groups:
  - name: foreshard
    rules:
      - alert: ForeshardDown
        expr: up{job="foreshard"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The engine is not responding to scrapes."
          description: "It has exited or is still starting. Check its log."
      - alert: ForeshardHangs
        expr: time() - foreshard_heartbeat_timestamp_seconds > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The engine's control or edge component is not responding."
          description: "Check the disk, then restart the engine."
      - alert: ForeshardRestarts
        expr: >-
          changes(process_start_time_seconds[15m]) > 3 and on (job, instance) foreshard_build_info
        labels: {severity: warning}
        annotations:
          summary: "The engine is restarting repeatedly."
          description: "An operator may be crashing on some records. Check the engine's log."
      - alert: ForeshardNoLeader
        expr: foreshard_raft_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The control log has no leader, so checkpoints cannot be committed."
          description: "Start its other members to restore a quorum."
      - alert: ForeshardMemberSilent
        expr: foreshard_raft_member_silence_seconds > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Control log member {{ $labels.member }} is unreachable."
          description: "Restart it before another member fails."
      - alert: ForeshardSourceProblem
        expr: foreshard_source_problem == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Reading from the source has stalled."
          description: "Run `foreshard ctl status` to see the cause."
      - alert: ForeshardFallsBehind
        expr: >-
          min_over_time(foreshard_source_lag[5m]) > max_over_time(foreshard_source_lag[5m] offset
          10m)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Source lag is growing."
          description: "Check the node load, the sink and the --rate limit."
      - alert: ForeshardRejects
        expr: >-
          sum without (reason) (rate(foreshard_source_rejected_records_total[5m])) > 0.01 *
          rate(foreshard_source_records_total[5m])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "More than 1 % of input rows are being rejected."
          description: "Run `foreshard rejects` to list them."
      - alert: ForeshardInputLost
        expr: >-
          foreshard_source_rejected_records_total{reason="lost-input"} > 0 unless
          foreshard_source_rejected_records_total == foreshard_source_rejected_records_total
          offset 15m
        labels: {severity: critical}
        annotations:
          summary: "Input was deleted or damaged before it was read."
          description: "Run `foreshard rejects --reason lost-input` to see what was lost."
      - alert: ForeshardDeadLetters
        expr: delta(foreshard_dead_letters[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Records were written to the dead-letter log after operator failures."
          description: "Run `foreshard deadletter` to list them."
      - alert: ForeshardOutputInError
        expr: foreshard_stage_failed_rows > 0
        labels: {severity: critical}
        annotations:
          summary: "A view or sink is in error because of a rejected row or a failed value."
          description: "Correct or delete the row, or run `foreshard set-aside`."
      - alert: ForeshardSinkProblem
        expr: foreshard_sink_problem == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The sink is not accepting output."
          description: "The output is retained. Run `foreshard ctl status` to see the cause."
      - alert: ForeshardJobDown
        expr: foreshard_job_up == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The job of the view or sink {{ $labels.name }} is down or has a problem."
          description: "Run `foreshard ctl jobs` to see the cause."
      - alert: ForeshardJobFallsBehind
        expr: >-
          min_over_time(foreshard_job_lag_seconds[5m]) > 10 +
          max_over_time(foreshard_job_lag_seconds[5m] offset 10m)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The lag of the view or sink {{ $labels.name }} is growing."
          description: "Run `foreshard ctl jobs` to see its lag and its machines."
      - alert: ForeshardNoCheckpoints
        expr: foreshard_replay_bytes > 0 and increase(foreshard_checkpoints_total[10m]) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "No checkpoints are being taken, although there are new records."
          description: "Check the disk and --policy."
      - alert: ForeshardShardsAway
        expr: sum without (state) (foreshard_shards{state=~"unowned|restoring"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Shards are not recovering."
          description: "Run `foreshard history` to see their recent events."
      - alert: ForeshardRecoveryTooSlow
        expr: foreshard_shards_over_promise > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Some shards would miss the recovery target."
          description: "Consider using --standby or adding nodes."
      - alert: ForeshardNodeOverloaded
        # In a partitioned cluster, which has no series of shards, a node is a whole machine.
        expr: >-
          avg_over_time(foreshard_node_load_ratio[5m]) > 0.9
          and on (job, instance) foreshard_shards
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} is above 90 % of its capacity."
          description: "Run `foreshard ctl proposals` to see plans that would reduce its load."
      - alert: ForeshardPartitionOverloaded
        expr: avg_over_time(foreshard_partition_load_ratio[5m]) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Partition {{ $labels.partition }} needs more than 90 % of a processor."
          description: "Run `foreshard ctl partitions` to see whether its lag grows."
      - alert: ForeshardDiskFills
        expr: predict_linear(foreshard_disk_free_bytes[30m], 4 * 3600) < 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk is forecast to be full within four hours."
          description: "Free some space, or limit retention with --retain-bytes."
