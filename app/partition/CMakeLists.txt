fs_add_module(app_partition
    SOURCES broker_watch.cpp server_trials.cpp
        folder_cleaner.cpp partition_copies.cpp partition_options.cpp partitioned_host.cpp worker.cpp
        partition_resink.cpp worker_advice.cpp worker_channel.cpp worker_processes.cpp
        worker_losses.cpp worker_node.cpp worker_restore.cpp
    DEPENDS fs_app_machine fs_engine_broker_logs fs_engine_partition_coordinator
        fs_partition_log fs_partition_repair fs_engine_partition_shuffle)
