# Copies of views in memory, and queries that run once over them.
fs_add_module(engine_adhoc
    SOURCES batch_query.cpp recursive_rows.cpp row_index.cpp row_pages.cpp wanted_keys.cpp
    DEPENDS fs_engine_pipeline_stage fs_engine_sql)
