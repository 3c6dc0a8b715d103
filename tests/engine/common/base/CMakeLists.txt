fs_add_test(tst_mutant SOURCES tst_mutant.cpp DEPENDS fs_engine_base)
fs_add_test(tst_base SOURCES tst_base.cpp DEPENDS fs_engine_base)
fs_add_test(tst_ring SOURCES tst_ring.cpp DEPENDS fs_engine_base)
fs_add_test(tst_error SOURCES tst_error.cpp DEPENDS fs_engine_base)
