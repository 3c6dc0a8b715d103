# The external tables of lookup joins.
fs_add_module(engine_lookup
    SOURCES cached_table.cpp csv_table.cpp keyed_rows.cpp lookup_address.cpp lookup_tables.cpp
        postgres_query.cpp postgres_rows.cpp sqlite_rows.cpp
    DEPENDS fs_engine_pipeline_steps
    PRIVATE_DEPENDS fs_engine_pipeline_table fs_engine_env_real fs_engine_sink_real fs_engine_sqlite PkgConfig::SQLITE)
