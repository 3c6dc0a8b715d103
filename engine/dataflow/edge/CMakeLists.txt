fs_add_module(engine_edge
    SOURCES batch_core.cpp block_cutter.cpp block_pipeline.cpp block_recipe.cpp placement_check.cpp block_time_check.cpp box_ends.cpp box_start.cpp delivery.cpp edge_driver.cpp ingest.cpp intake.cpp shard_arrivals.cpp slot_loads.cpp source_memory.cpp
        reject_limit.cpp replica_link.cpp source_notes.cpp source_reader.cpp stream_time_core.cpp table_clocks.cpp event_counter.cpp offer_counter.cpp
        shuffle/record_sender.cpp shuffle/shuffle_cursor.cpp shuffle/shuffle_pace.cpp shuffle/shuffled_source.cpp shuffle/stage_sender.cpp shuffle/stage_shuffles.cpp
        rounds/boundary_drain.cpp rounds/commit_points.cpp rounds/output_errors.cpp rounds/round_core.cpp rounds/round_rules.cpp shuffle/own_rows.cpp shuffle/round_alignment.cpp
        stages/exchange_core.cpp stages/failure_cutter.cpp stages/input_portions.cpp stages/late_records.cpp stages/output_pipeline.cpp stages/stage_cutter.cpp stages/stage_driver.cpp
        stages/stage_framer.cpp stages/stage_progress.cpp stages/table_meter.cpp stages/watermark_core.cpp
    DEPENDS fs_engine_source fs_engine_sharding fs_engine_delivery fs_engine_box fs_engine_control_log fs_engine_pipeline_steps
        fs_engine_pipeline_operators fs_engine_partition_shuffle)
