# The workbench's catalog, its generated tables, and its live and ad hoc queries.
fs_add_module(app_console_workbench
    SOURCES catalog_store.cpp local_sql.cpp query_output.cpp server_names.cpp table_declaration.cpp
        table_query.cpp table_reader.cpp table_shape.cpp time_survey.cpp unsaved_file.cpp view_query.cpp
    DEPENDS fs_app_console_jobs
    PRIVATE_DEPENDS fs_server_sql fs_engine_adhoc fs_engine_pipeline_stage fs_engine_drivers)
