# What a partition needs for producers, for a sink in another process, and to change its sinks.
fs_add_module(server_partition_connectors
    SOURCES job_change_steps.cpp job_record.cpp producer_relay.cpp remote_sink.cpp
    DEPENDS fs_server_machine fs_engine_partition_coordinator fs_partition_log
        fs_partition_producers fs_engine_job_change)
