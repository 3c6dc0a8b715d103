fs_add_test(tst_failover SOURCES tst_failover.cpp
    DEPENDS fs_engine_node fs_engine_archive fs_engine_cluster fs_engine_env_sim)
