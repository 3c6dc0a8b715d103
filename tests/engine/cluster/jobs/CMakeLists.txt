fs_add_test(tst_catalog_changes SOURCES tst_catalog_changes.cpp
    DEPENDS fs_engine_cluster_jobs fs_engine_env_sim)
