fs_add_module(server_partition
    SOURCES broker_watch.cpp default_partitions.cpp
        predecessor.cpp server_trials.cpp settings_change.cpp
        detail_service.cpp machine_alerts.cpp machine_history.cpp storage_bounds.cpp view_service.cpp
        folder_cleaner.cpp job_slots.cpp logged_position.cpp partition_copies.cpp partition_options.cpp partitioned_host.cpp worker/worker.cpp
        partition_resink.cpp worker/worker_advice.cpp worker/worker_channel.cpp worker/worker_processes.cpp
        measured_reread.cpp past_service.cpp worker/worker_losses.cpp worker/worker_node.cpp worker/worker_start.cpp worker/worker_restore.cpp
        catalog_jobs.cpp defined_policy.cpp hosted_jobs.cpp repairs.cpp sink_rewrite.cpp statement_service.cpp
    DEPENDS fs_server_deploy fs_server_forecast fs_server_catalog fs_server_config
        fs_server_partition_connectors fs_server_cluster_conversion fs_engine_generation fs_engine_cluster_worker
        fs_server_machine fs_engine_broker_logs fs_engine_partition_coordinator
        fs_engine_cluster_history fs_engine_cluster_overview fs_partition_log fs_partition_repair fs_partition_savepoint fs_engine_partition_shuffle)
