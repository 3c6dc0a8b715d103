# The stateful operators of a pipeline.
fs_add_module(engine_pipeline_operators
    SOURCES accumulator.cpp aggregate_calls.cpp group_operator.cpp over_frames.cpp over_operator.cpp window_operator.cpp
        join_operator.cpp join_pairs.cpp join_rows.cpp key_groups.cpp partial_groups.cpp row_groups.cpp sibling_groups.cpp sort_key.cpp sorted_map.cpp
        stage_operator.cpp top_candidates.cpp top_operator.cpp upsert_operator.cpp
        change_bucket.cpp change_operator.cpp clock_operator.cpp collected_values.cpp idle_keys.cpp
        recall_operator.cpp temporal_join.cpp versions_operator.cpp
        correcting_join.cpp insert_only_operator.cpp key_versions.cpp table_digest.cpp
        call_columns.cpp fan_out.cpp group_entries.cpp over_backlog.cpp pane_totals.cpp tumbling_operator.cpp window_distinct.cpp
        fact_log.cpp star_matches.cpp star_operator.cpp
    DEPENDS fs_engine_operator fs_engine_state fs_engine_pipeline_steps)
