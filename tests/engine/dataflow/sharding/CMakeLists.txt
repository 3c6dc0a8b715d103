fs_add_test(tst_sharder SOURCES tst_sharder.cpp DEPENDS fs_engine_sharding)
