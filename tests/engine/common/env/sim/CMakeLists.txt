fs_add_test(tst_world SOURCES tst_world.cpp DEPENDS fs_engine_env_sim)
fs_add_test(tst_sim_disk SOURCES tst_sim_disk.cpp DEPENDS fs_engine_env_sim)
fs_add_test(tst_sim_network SOURCES tst_sim_network.cpp DEPENDS fs_engine_env_sim)
fs_add_test(tst_faults SOURCES tst_faults.cpp DEPENDS fs_engine_env_sim)
