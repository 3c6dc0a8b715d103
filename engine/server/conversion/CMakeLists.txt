fs_compile_quickly()
fs_add_module(server_conversion
    SOURCES replica_import.cpp
    DEPENDS fs_partition_log
    PRIVATE_DEPENDS fs_engine_archive fs_engine_replica)
