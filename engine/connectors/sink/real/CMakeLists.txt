# What sinks need of threads and of other people's libraries.
fs_add_module(engine_sink_real
    SOURCES file_publisher.cpp kafka_lost_markers.cpp kafka_store.cpp nats_store.cpp oversized_rows.cpp postgres_connection.cpp sqlite_connection.cpp store_target.cpp
    DEPENDS fs_engine_sink
    PRIVATE_DEPENDS fs_engine_broker fs_engine_env_real fs_engine_sqlite PkgConfig::LIBPQ PkgConfig::NATS PkgConfig::RDKAFKA PkgConfig::SQLITE
        PkgConfig::ZLIB PkgConfig::ZSTD)
