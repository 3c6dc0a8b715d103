# Lets the clients of a cluster change its job, and keeps the job's versions.
fs_add_module(server_deploy
    SOURCES generation_cleaner.cpp job_manager.cpp task_folder.cpp task_runner.cpp version_log.cpp
    DEPENDS fs_server_machine fs_server_config fs_engine_cluster_jobs fs_partition_savepoint
    PRIVATE_DEPENDS PkgConfig::ZSTD)
