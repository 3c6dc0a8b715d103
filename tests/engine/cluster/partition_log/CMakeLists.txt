fs_add_test(tst_partition_log SOURCES tst_partition_log.cpp
    DEPENDS fs_partition_log fs_engine_env_sim fs_engine_replica)
