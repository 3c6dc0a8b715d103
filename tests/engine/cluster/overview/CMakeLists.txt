fs_add_test(tst_cluster_overview SOURCES tst_cluster_overview.cpp
    DEPENDS fs_engine_cluster_overview)
