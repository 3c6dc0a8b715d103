# PostgreSQL as a source. The first library is pure.
fs_add_module(engine_postgres_decoding
    SOURCES change_decoder.cpp column_types.cpp copy_proof.cpp database_table.cpp history_proof.cpp
        pgoutput.cpp row_form.cpp row_json.cpp stream_position.cpp
    DEPENDS fs_engine_source)
fs_add_module(engine_postgres_source
    SOURCES change_queue.cpp change_reader.cpp postgres_source.cpp publication.cpp replication_slots.cpp
        session.cpp slot_keeper.cpp table_address.cpp table_keeper.cpp table_queries.cpp
    DEPENDS fs_engine_postgres_decoding fs_engine_sink_real
    PRIVATE_DEPENDS fs_engine_broker fs_engine_env_real PkgConfig::LIBPQ)
