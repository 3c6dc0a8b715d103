fs_add_test(tst_bench SOURCES tst_bench.cpp DEPENDS fs_app_bench TIMEOUT 180)
fs_add_test(tst_cost_trial SOURCES tst_cost_trial.cpp DEPENDS fs_app_bench)
