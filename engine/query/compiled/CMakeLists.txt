# The interface of a compiled job, with its flag and SQL implementations.
fs_add_module(engine_compiled
    SOURCES compiled_flag_job.cpp compiled_job.cpp compiled_sql_job.cpp operator_results.cpp
        record_applier.cpp stage_applier.cpp
    DEPENDS fs_engine_operator fs_engine_pipeline_stage fs_engine_pipeline_table
    PRIVATE_DEPENDS fs_engine_sql)
