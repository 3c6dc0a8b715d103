# Uses no real disk, thread or socket, so the simulation runs it too.
fs_add_module(server_seeding
    SOURCES log_seeding.cpp
    DEPENDS fs_engine_generation fs_partition_log)
