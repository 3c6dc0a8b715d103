fs_compile_quickly()
fs_add_module(partition_savepoint
    SOURCES cut_finder.cpp generation_coordinator.cpp savepoint_coordinator.cpp savepoint_messages.cpp savepoint_worker.cpp
    DEPENDS fs_engine_edge fs_engine_partition_coordinator)
