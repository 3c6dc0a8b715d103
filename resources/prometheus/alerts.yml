# Alerting rules for engines that run with --metrics. Name this file under rule_files in
# prometheus.yml, and call the scrape job "foreshard".
groups:
  - name: foreshard
    rules:
      - alert: ForeshardDown
        expr: up{job="foreshard"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The engine does not answer scrapes."
          description: "It has ended, or is still starting: see its log."
      - alert: ForeshardHangs
        expr: time() - foreshard_heartbeat_timestamp_seconds > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Control or edge does not answer."
          description: "Check the disk, and start the engine again."
      - alert: ForeshardRestarts
        expr: >-
          changes(process_start_time_seconds[15m]) > 3 and on (job, instance) foreshard_build_info
        labels: {severity: warning}
        annotations:
          summary: "The engine starts again and again."
          description: "An operator may crash on records: see the log."
      - alert: ForeshardNoLeader
        expr: foreshard_raft_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The control log has no leader, so no checkpoint counts."
          description: "Start its other members."
      - alert: ForeshardMemberSilent
        expr: foreshard_raft_member_silence_seconds > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.member }} of the control log is silent."
          description: "Start it before another one fails."
      - alert: ForeshardSourceProblem
        expr: foreshard_source_problem == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Reading is held up."
          description: "`foreshard ctl status` says by what."
      - alert: ForeshardFallsBehind
        expr: >-
          min_over_time(foreshard_source_lag[5m]) > max_over_time(foreshard_source_lag[5m] offset
          10m)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The source grows faster than it is read."
          description: "Look at the load of the nodes, the sink and --rate."
      - alert: ForeshardRejects
        expr: >-
          sum without (reason) (rate(foreshard_source_rejected_records_total[5m])) > 0.01 *
          rate(foreshard_source_records_total[5m])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "More than one row in a hundred is rejected."
          description: "`foreshard rejects` shows them."
      - alert: ForeshardInputLost
        expr: >-
          foreshard_source_rejected_records_total{reason="lost-input"} > 0 unless
          foreshard_source_rejected_records_total == foreshard_source_rejected_records_total
          offset 15m
        labels: {severity: critical}
        annotations:
          summary: "Input was gone before it was read."
          description: "`foreshard rejects --reason lost-input` names it."
      - alert: ForeshardDeadLetters
        expr: delta(foreshard_dead_letters[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The operator has failed on records."
          description: "`foreshard deadletter` shows them."
      - alert: ForeshardSinkProblem
        expr: foreshard_sink_problem == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The sink takes no outputs."
          description: "They are kept; `foreshard ctl status` says what is wrong."
      - alert: ForeshardNoCheckpoints
        expr: foreshard_replay_bytes > 0 and increase(foreshard_checkpoints_total[10m]) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Records wait for a checkpoint and none is made."
          description: "Check the disk and --policy."
      - alert: ForeshardShardsAway
        expr: sum without (state) (foreshard_shards{state=~"unowned|restoring"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Shards do not come back."
          description: "`foreshard history` shows what happens to them."
      - alert: ForeshardRecoveryTooSlow
        expr: foreshard_shards_over_promise > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A recovery would take longer than promised."
          description: "Consider --standby, or more nodes."
      - alert: ForeshardNodeOverloaded
        expr: avg_over_time(foreshard_node_load_ratio[5m]) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} has more work than it can do."
          description: "`foreshard ctl proposals` says what would help."
      - alert: ForeshardDiskFills
        expr: predict_linear(foreshard_disk_free_bytes[30m], 4 * 3600) < 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk will be full within four hours."
          description: "Free some space, or give --retain-bytes."
