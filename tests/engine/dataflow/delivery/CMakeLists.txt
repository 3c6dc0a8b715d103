fs_add_test(tst_delivery SOURCES tst_delivery.cpp DEPENDS fs_engine_delivery)
