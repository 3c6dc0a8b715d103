# The plan of a pipeline and the rows that flow through it.
fs_add_module(engine_pipeline
    SOURCES batch_codec.cpp change_rows.cpp data_type.cpp packed_row.cpp row_batch.cpp stage_frame.cpp
        failure.cpp failure_paths.cpp plan_check.cpp plan_codec.cpp plan_layout.cpp stage_snapshots.cpp
        function_stage.cpp row_classes.cpp sql_state.cpp star_join.cpp
    DEPENDS fs_engine_wire)
