fs_add_test(tst_cuts SOURCES tst_cuts.cpp
    DEPENDS fs_partition_cuts fs_engine_broker_source fs_engine_env_sim fs_engine_env_real fs_server_sql)
