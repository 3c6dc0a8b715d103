# The rows of tables without a connector.
fs_add_module(server_tables
    SOURCES pushed_table.cpp row_codec.cpp table_stream.cpp
    DEPENDS fs_server_views fs_engine_broker_logs)
