# The stateful operators of a pipeline.
fs_add_module(engine_pipeline_operators
    SOURCES aggregation/accumulator.cpp aggregation/aggregate_calls.cpp aggregation/group_operator.cpp over_frames.cpp over_operator.cpp window_operator.cpp
        joins/join_operator.cpp joins/join_pairs.cpp joins/join_rows.cpp aggregation/key_groups.cpp aggregation/partial_groups.cpp aggregation/row_groups.cpp aggregation/sibling_groups.cpp sort_key.cpp sorted_map.cpp
        stage_operator.cpp top_candidates.cpp top_operator.cpp upsert_operator.cpp
        change_bucket.cpp change_operator.cpp clock_operator.cpp aggregation/collected_values.cpp idle_keys.cpp
        recall_operator.cpp joins/temporal_join.cpp versions_operator.cpp
        joins/correcting_join.cpp insert_only_operator.cpp key_versions.cpp table_digest.cpp
        aggregation/call_columns.cpp joins/fan_out.cpp aggregation/group_entries.cpp over_backlog.cpp aggregation/pane_totals.cpp tumbling_operator.cpp window_distinct.cpp
        joins/fact_log.cpp joins/star_matches.cpp joins/star_operator.cpp
    DEPENDS fs_engine_operator fs_engine_state fs_engine_pipeline_steps)
