# The statements that change a cluster's catalog and its pushed rows.
fs_add_module(server_catalog
    SOURCES catalog_script.cpp catalog_session.cpp cluster_catalog.cpp create_statements.cpp
        definitions.cpp job_definition.cpp job_replacement.cpp job_views.cpp object_statements.cpp row_builder.cpp row_statements.cpp
        statement_scope.cpp statement_text.cpp transaction.cpp
        row_script.cpp sink_destination.cpp time_constants.cpp write_keys.cpp
    DEPENDS fs_engine_change_planner fs_engine_cluster_jobs fs_server_pgwire fs_server_sql fs_server_tables
    PRIVATE_DEPENDS fs_server_config)
