fs_add_module(engine_archive
    SOURCES archive.cpp directory_picture.cpp tracing/lineage.cpp tracing/locate.cpp replay/output_replay.cpp proof_checker.cpp proof_hash.cpp proof_range.cpp proof_writer.cpp
        query_driver.cpp replay/merged_replay.cpp rejects.cpp replay/replay_source.cpp row_reparser.cpp result_table.cpp results.cpp results_order.cpp replay/shard_replay.cpp source_heads.cpp
        query_scope.cpp stored_batch.cpp stored_tail.cpp table_builder.cpp verify.cpp
        referenced_rows.cpp remote_results.cpp tracing/row_trail.cpp replay/stage_replay.cpp tracing/stage_search.cpp view_health.cpp view_query.cpp
        tracing/inquiry.cpp tracing/inquiry_codec.cpp tracing/record_trace.cpp row_deadlines.cpp row_lists.cpp row_terms.cpp tracing/stage_trace.cpp stored_rows.cpp tracing/star_partners.cpp
    DEPENDS fs_engine_box fs_engine_checkpoint fs_engine_control_log fs_engine_source fs_engine_sharding fs_engine_operator
        fs_engine_compiled
    PRIVATE_DEPENDS fs_engine_broker_source fs_engine_edge fs_engine_parquet fs_engine_sql ${RE2_LIBRARY} PkgConfig::CRYPTO nlohmann_json::nlohmann_json)
