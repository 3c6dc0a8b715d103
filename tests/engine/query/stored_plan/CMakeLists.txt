fs_add_test(tst_stored_plan SOURCES tst_stored_plan.cpp
    DEPENDS fs_engine_pipeline_table fs_engine_sink)
