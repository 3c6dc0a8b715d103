# Changes the number of partitions or the query of a running cluster.
fs_compile_quickly()
fs_add_module(server_generation
    SOURCES catch_up_watch.cpp cluster_change.cpp editing.cpp first_job.cpp generation_note.cpp generation_switch.cpp
        job_deployment.cpp left_slots.cpp repartitioning.cpp reprocessing.cpp
        reprocessing_checks.cpp reprocessing_job.cpp retention_check.cpp savepoint_return.cpp
    DEPENDS fs_engine_postgres_source fs_server_backup fs_server_deploy fs_server_partition fs_server_local_cluster fs_engine_change_planner
    PRIVATE_DEPENDS fs_engine_drivers fs_engine_parquet)
