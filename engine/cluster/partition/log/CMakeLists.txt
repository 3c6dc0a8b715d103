fs_compile_quickly()
fs_add_module(partition_log
    SOURCES box_restore.cpp generation_fence.cpp lost_frames.cpp replay_limit.cpp space_keeper.cpp
        fenced_log.cpp log_entry.cpp log_history.cpp log_seed.cpp log_summary.cpp partition_log.cpp
        partition_restore.cpp partition_writer.cpp tail_copy.cpp tail_records.cpp
    DEPENDS fs_engine_control_log fs_engine_edge fs_engine_partition_shuffle
    PRIVATE_DEPENDS fs_engine_checkpoint fs_engine_pipeline fs_partition_cuts)
