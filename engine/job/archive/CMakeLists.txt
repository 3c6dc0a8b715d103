fs_add_module(engine_archive
    SOURCES archive.cpp directory_picture.cpp lineage.cpp locate.cpp output_replay.cpp proof_checker.cpp proof_hash.cpp proof_range.cpp proof_writer.cpp
        query_driver.cpp merged_replay.cpp rejects.cpp replay_source.cpp row_reparser.cpp result_table.cpp results.cpp results_order.cpp shard_replay.cpp source_heads.cpp
        query_scope.cpp stored_batch.cpp stored_tail.cpp table_builder.cpp verify.cpp
        referenced_rows.cpp remote_results.cpp row_trail.cpp stage_replay.cpp stage_search.cpp view_query.cpp
        inquiry.cpp inquiry_codec.cpp record_trace.cpp row_deadlines.cpp row_lists.cpp row_terms.cpp stage_trace.cpp stored_rows.cpp star_partners.cpp
    DEPENDS fs_engine_box fs_engine_checkpoint fs_engine_control_log fs_engine_source fs_engine_sharding fs_engine_operator
        fs_engine_compiled
    PRIVATE_DEPENDS fs_engine_broker_source fs_engine_edge fs_engine_parquet fs_engine_sql ${RE2_LIBRARY} PkgConfig::CRYPTO nlohmann_json::nlohmann_json)
