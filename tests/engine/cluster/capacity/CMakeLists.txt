fs_add_test(tst_cluster_capacity SOURCES tst_cluster_capacity.cpp
    DEPENDS fs_engine_partition_capacity)
