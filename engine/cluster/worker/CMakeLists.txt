# The decisions of a worker, for the program and the simulation alike.
fs_compile_quickly()
fs_add_module(engine_cluster_worker
    SOURCES predecessor_steps.cpp worker_core.cpp
    DEPENDS fs_engine_sink fs_partition_log)
