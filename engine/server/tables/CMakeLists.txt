# The rows of tables without a connector.
fs_add_module(server_tables
    SOURCES commit_log.cpp pushed_table.cpp row_codec.cpp stream_files.cpp table_commit.cpp table_copy.cpp
        table_history.cpp table_stream.cpp
    DEPENDS fs_server_views fs_engine_broker_logs)
