# The PostgreSQL protocol server of --pg-listen.
fs_find_deferred_library(SSL libssl)
fs_add_module(server_pgwire
    SOURCES catalog/catalog.cpp catalog/catalog_objects.cpp catalog/catalog_rows.cpp catalog/catalog_tables.cpp catalog/catalog_types.cpp
        catalog/catalog_rewrite.cpp catalog/catalog_source.cpp names.cpp prepare_query.cpp
        relations.cpp resolve_names.cpp
        changes.cpp client_encoding.cpp commands.cpp copy_format.cpp http_input.cpp row_input.cpp script_channel.cpp
        cursor.cpp login.cpp parameters.cpp selects.cpp server.cpp session.cpp session_settings.cpp settings.cpp
        socket_channel.cpp catalog/system_tables.cpp table_reader.cpp transaction_block.cpp value_writer.cpp values.cpp wire.cpp
    DEPENDS fs_server_views
    PRIVATE_DEPENDS cppzmq fs_engine_env_zmq PkgConfig::SSL PkgConfig::CRYPTO PkgConfig::SODIUM
        fs_server_http)
fs_embed_text(fs_server_pgwire kPgCatalogText ${CMAKE_CURRENT_SOURCE_DIR}/catalog/catalog.sql)
fs_embed_text(fs_server_pgwire kPgCatalogTablesText ${CMAKE_CURRENT_SOURCE_DIR}/catalog/catalog_tables.sql)
