fs_compile_quickly()
fs_add_module(server_conversion
    SOURCES replica_import.cpp
    DEPENDS fs_partition_log
    PRIVATE_DEPENDS fs_engine_archive fs_engine_replica)
fs_add_module(server_cluster_conversion
    SOURCES cluster_conversion.cpp undivided_job.cpp
    DEPENDS fs_server_conversion fs_server_machine fs_server_services fs_server_config
    PRIVATE_DEPENDS fs_engine_generation fs_engine_broker_logs)
