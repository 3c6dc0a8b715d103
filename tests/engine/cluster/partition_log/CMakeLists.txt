fs_add_test(tst_partition_log SOURCES tst_partition_log.cpp
    DEPENDS fs_partition_log fs_engine_env_sim)
fs_add_test(tst_log_repair SOURCES tst_log_repair.cpp
    DEPENDS fs_partition_repair fs_engine_env_sim)
fs_add_test(tst_undivided_log SOURCES tst_undivided_log.cpp
    DEPENDS fs_server_conversion fs_engine_env_sim)
