fs_add_test(tst_savepoint SOURCES tst_savepoint.cpp DEPENDS fs_engine_simulation TIMEOUT 300)
