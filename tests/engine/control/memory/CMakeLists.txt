fs_add_test(tst_load_history SOURCES tst_load_history.cpp DEPENDS fs_engine_control_core)
fs_add_test(tst_offer_counter SOURCES tst_offer_counter.cpp DEPENDS fs_engine_edge)
fs_add_test(tst_lookahead SOURCES tst_lookahead.cpp DEPENDS fs_engine_assembly fs_engine_env_sim
    TIMEOUT 300)
