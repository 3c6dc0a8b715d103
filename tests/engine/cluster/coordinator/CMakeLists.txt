fs_add_test(tst_coordinator SOURCES tst_coordinator.cpp
    DEPENDS fs_engine_partition_coordinator fs_engine_env_sim)
fs_add_test(tst_moves_during_changes SOURCES tst_moves_during_changes.cpp
    DEPENDS fs_partition_savepoint fs_engine_env_sim)
