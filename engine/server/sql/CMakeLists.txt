# From SQL text, or from the flags that need a pipeline, to a job.
fs_add_module(server_sql
    SOURCES column_inference.cpp database_positions.cpp database_tables.cpp flag_expression.cpp flag_query.cpp job_explanation.cpp
        login_files.cpp retried_tables.cpp sql_job.cpp table_comparison.cpp tolerated_types.cpp
    DEPENDS fs_engine_lookup fs_engine_pipeline_table fs_engine_sql fs_engine_partition_shuffle
    PRIVATE_DEPENDS fs_engine_directory fs_engine_drivers
        fs_engine_postgres_source nlohmann_json::nlohmann_json)
