# Where a plan meets the outside: table options, the stream schema, and rows for sinks.
fs_add_module(engine_pipeline_table
    SOURCES describe_job.cpp
        output_rows.cpp plan_schema.cpp quotient_columns.cpp sql_lines.cpp sql_words.cpp stored_plan.cpp table_inference.cpp
        table_options.cpp table_sample.cpp
    DEPENDS fs_engine_pipeline_steps fs_engine_format
    PRIVATE_DEPENDS ${RE2_LIBRARY})
