fs_add_test(tst_machines SOURCES tst_machines.cpp DEPENDS fs_engine_cluster)
