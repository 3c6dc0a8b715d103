fs_add_test(tst_coordinator SOURCES tst_coordinator.cpp
    DEPENDS fs_engine_partition_coordinator fs_engine_env_sim)
