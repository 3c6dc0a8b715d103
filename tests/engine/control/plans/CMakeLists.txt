fs_add_test(tst_balancer SOURCES tst_balancer.cpp DEPENDS fs_engine_control_core)
fs_add_test(tst_plans SOURCES tst_plans.cpp DEPENDS fs_engine_control_core)
fs_add_test(tst_undo SOURCES tst_undo.cpp DEPENDS fs_engine_control_core)
