# The keyed state of a shard, in memory and spilled, for SQL and flag-defined jobs.
fs_add_module(engine_state
    SOURCES entry_store.cpp exact_sum.cpp final_rows.cpp key_table.cpp keyed_state.cpp
        keyed_state_frames.cpp merged_keys.cpp spill_reshard.cpp spilled_rows.cpp state_spill.cpp
        timer_queue.cpp
    DEPENDS fs_engine_spill fs_engine_env fs_engine_wire)
