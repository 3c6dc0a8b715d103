fs_add_test(tst_stage_control SOURCES tst_stage_control.cpp
    DEPENDS fs_engine_simulation fs_engine_history TIMEOUT 300)
fs_add_seeds(seeds_pipelines 1 35 70 --faults all,pipelines,plans,standby,pieces,savepoints)
fs_add_seeds(seeds_failures 1 24 100 --faults all,pipelines,failures)
fs_add_seeds(seeds_large_steps 1 30 100 --faults pipelines,large-steps,network)
