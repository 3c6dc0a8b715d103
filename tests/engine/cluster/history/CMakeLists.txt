fs_add_test(tst_cluster_recorder SOURCES tst_cluster_recorder.cpp
    DEPENDS fs_engine_cluster_history fs_engine_env_sim)
fs_add_test(tst_history_mirror SOURCES tst_history_mirror.cpp
    DEPENDS fs_engine_cluster_history fs_engine_env_sim)
