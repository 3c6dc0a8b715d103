fs_add_module(engine_model
    SOURCES job/aggregates.cpp status/code_meanings.cpp command.cpp rows/dead_letter.cpp drill.cpp endpoint.cpp endpoint_list.cpp status/event.cpp job/event_time.cpp
        status/history_period.cpp status/interval_change.cpp status/interval_gain.cpp job/job.cpp job/job_traits.cpp job/sql_lexer.cpp
        rows/key_hash.cpp rows/key_hashes.cpp maintenance.cpp message.cpp rows/more_values.cpp rows/number_column.cpp peer_key.cpp rows/record_columns.cpp rows/record_gather.cpp
        job/operator_spec.cpp plain_text.cpp plan_score.cpp policy_text.cpp rows/record.cpp rows/record_cost.cpp slot_cover.cpp
        status/snapshot_change.cpp job/time_limits.cpp job/time_zone.cpp version_skew.cpp job/window_alignment.cpp job/work_cost.cpp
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
