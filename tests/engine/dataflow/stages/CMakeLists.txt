fs_add_test(tst_stage_cores SOURCES tst_stage_cores.cpp DEPENDS fs_engine_edge)
fs_add_test(tst_rounds SOURCES tst_rounds.cpp
    DEPENDS fs_engine_edge fs_engine_node fs_engine_sink fs_engine_sql fs_engine_pipeline_stage)
