fs_compile_quickly()
fs_add_module(engine_cluster_history
    SOURCES cluster_recorder.cpp history_feed.cpp history_messages.cpp history_mirror.cpp
        lasting_counters.cpp milestone_tracker.cpp
    DEPENDS fs_engine_cluster_overview fs_engine_history fs_partition_savepoint)
