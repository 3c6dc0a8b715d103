# For `promtool test rules`: each alert fires for the engine that is ill, and for no other.
rule_files: [../../resources/prometheus/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="foreshard",instance="well"}', values: 1x40}
      - {series: 'up{job="foreshard",instance="ill"}', values: 0x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardDown",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_heartbeat_timestamp_seconds{instance="well"}', values: 0+60x40}
      - {series: 'foreshard_heartbeat_timestamp_seconds{instance="ill"}', values: 0x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardHangs",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'process_start_time_seconds{instance="well"}', values: 0x35 9x4}
      - {series: 'process_start_time_seconds{instance="ill"}', values: 0+60x40}
      - {series: 'foreshard_build_info{instance="well"}', values: 1x40}
      - {series: 'foreshard_build_info{instance="ill"}', values: 1x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardRestarts",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_raft_has_leader{instance="well"}', values: 1x40}
      - {series: 'foreshard_raft_has_leader{instance="ill"}', values: 0x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardNoLeader",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_raft_member_silence_seconds{instance="well"}', values: 0x40}
      - {series: 'foreshard_raft_member_silence_seconds{instance="ill"}', values: 0+60x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardMemberSilent",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_source_problem{instance="well"}', values: 0x39 1}
      - {series: 'foreshard_source_problem{instance="ill"}', values: 1x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardSourceProblem",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_source_lag{instance="well"}', values: 9000-100x40}
      - {series: 'foreshard_source_lag{instance="ill"}', values: 0+100x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardFallsBehind",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_source_rejected_records_total{reason="not-json",instance="well"}', values: 0+1x40}
      - {series: 'foreshard_source_rejected_records_total{reason="not-json",instance="ill"}', values: 0+50x40}
      - {series: 'foreshard_source_records_total{instance="well"}', values: 0+1000x40}
      - {series: 'foreshard_source_records_total{instance="ill"}', values: 0+1000x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardRejects",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_source_rejected_records_total{reason="lost-input",instance="well"}', values: 0 1x39}
      - {series: 'foreshard_source_rejected_records_total{reason="lost-input",instance="ill"}', values: _x35 1x5}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardInputLost",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_dead_letters{instance="well"}', values: 2x40}
      - {series: 'foreshard_dead_letters{instance="ill"}', values: 0x35 1x4}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardDeadLetters",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_stage_failed_rows{instance="well"}', values: 1x20 0x19}
      - {series: 'foreshard_stage_failed_rows{instance="ill"}', values: 0x35 1x4}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardOutputInError",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_sink_problem{instance="well"}', values: 0x40}
      - {series: 'foreshard_sink_problem{instance="ill"}', values: 1x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardSinkProblem",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_job_up{instance="well",name="s"}', values: 1x39 0}
      - {series: 'foreshard_job_up{instance="ill",name="s"}', values: 1x35 0x4}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardJobDown",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_job_lag_seconds{instance="well",name="s"}', values: 1+0.01x40}
      - {series: 'foreshard_job_lag_seconds{instance="ill",name="s"}', values: 0+30x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardJobFallsBehind",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_replay_bytes{instance="well"}', values: 0x40}
      - {series: 'foreshard_replay_bytes{instance="ill"}', values: 9x40}
      - {series: 'foreshard_checkpoints_total{instance="well"}', values: 5x40}
      - {series: 'foreshard_checkpoints_total{instance="ill"}', values: 5x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardNoCheckpoints",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_shards{state="restoring",instance="well"}', values: 0x38 4 4}
      - {series: 'foreshard_shards{state="restoring",instance="ill"}', values: 4x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardShardsAway",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_shards_over_promise{instance="well"}', values: 0x40}
      - {series: 'foreshard_shards_over_promise{instance="ill"}', values: 1x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardRecoveryTooSlow",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_node_load_ratio{instance="well"}', values: 0.5x40}
      - {series: 'foreshard_node_load_ratio{instance="ill"}', values: 1.2x40}
      - {series: 'foreshard_node_load_ratio{instance="partitioned"}', values: 3x40}
      - {series: 'foreshard_shards{instance="well",state="live"}', values: 4x40}
      - {series: 'foreshard_shards{instance="ill",state="live"}', values: 4x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardNodeOverloaded",instance="ill"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'foreshard_partition_load_ratio{instance="well"}', values: 0.5x40}
      - {series: 'foreshard_partition_load_ratio{instance="ill"}', values: 1.2x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="ForeshardPartitionOverloaded",instance="ill"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'foreshard_disk_free_bytes{instance="well"}', values: 9000-1x40}
      - {series: 'foreshard_disk_free_bytes{instance="ill"}', values: 9000-100x40}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="ForeshardDiskFills",instance="ill"}', value: 1}]
