fs_add_test(tst_stage_control SOURCES tst_stage_control.cpp
    DEPENDS fs_engine_simulation fs_engine_history TIMEOUT 300)
add_test(NAME seeds_pipelines
    COMMAND foreshard simulate --seed 1..70 --faults all,pipelines,plans,standby,pieces,savepoints)
set_tests_properties(seeds_pipelines PROPERTIES TIMEOUT 600 LABELS seeds)
