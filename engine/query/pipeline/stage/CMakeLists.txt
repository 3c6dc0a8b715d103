# Runs a pipeline's stages on the state of a shard.
fs_add_module(engine_pipeline_stage
    SOURCES compiled_plan.cpp compiled_stage.cpp deferred_input.cpp entry_layout.cpp expiry_queues.cpp
        failure_ledger.cpp held_changes.cpp net_changes.cpp
        local_run.cpp open_windows.cpp overflow_queue.cpp slot_queues.cpp view_rows.cpp
    DEPENDS fs_engine_operator fs_engine_pipeline_operators fs_engine_pipeline_table)
