fs_add_module(server_backup
    SOURCES backup_checksums.cpp backup_folder.cpp catalog_backup.cpp cluster_backup.cpp
        cluster_restore.cpp restored_slots.cpp run_backup.cpp run_retirement.cpp sink_match.cpp sink_restore.cpp
        source_proof.cpp table_rewind.cpp
    DEPENDS fs_server_catalog fs_server_seeding fs_engine_change_planner fs_server_partition fs_engine_generation fs_partition_savepoint
    PRIVATE_DEPENDS fs_engine_drivers fs_engine_parquet)
