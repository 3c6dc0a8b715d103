fs_add_test(tst_leadership SOURCES tst_leadership.cpp
    DEPENDS fs_engine_assembly fs_engine_cluster fs_engine_env_sim)
