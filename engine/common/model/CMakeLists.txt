fs_add_module(engine_model
    SOURCES aggregates.cpp dead_letter.cpp drill.cpp endpoint.cpp endpoint_list.cpp event.cpp event_time.cpp
        history_period.cpp interval_change.cpp interval_gain.cpp job.cpp job_traits.cpp
        key_hash.cpp key_hashes.cpp maintenance.cpp message.cpp more_values.cpp number_column.cpp peer_key.cpp record_columns.cpp record_gather.cpp
        operator_spec.cpp plain_text.cpp plan_score.cpp policy_text.cpp record.cpp record_cost.cpp slot_cover.cpp
        snapshot_change.cpp time_limits.cpp time_zone.cpp version_skew.cpp window_alignment.cpp work_cost.cpp
        connectors/blackhole_connector.cpp
        connectors/connector.cpp
        connectors/file_connector.cpp
        connectors/kafka_connector.cpp
        connectors/nats_connector.cpp
        connectors/parquet_connector.cpp
        connectors/postgres_connector.cpp
        connectors/registry.cpp
        connectors/shared_options.cpp
        connectors/sqlite_connector.cpp
        connectors/stdin_connector.cpp
        connectors/synth_connector.cpp
        connectors/table_option_reader.cpp
        connectors/zmq_connector.cpp
        scaling/slot_profile.cpp
        scaling/autoscale_text.cpp
    DEPENDS fs_engine_base
    PRIVATE_DEPENDS PkgConfig::XXHASH ${CCTZ_LIBRARY})
