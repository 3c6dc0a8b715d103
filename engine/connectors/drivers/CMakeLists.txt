# One driver per connector, and the functions through which the programs call them.
fs_compile_quickly()
fs_add_module(engine_drivers
    SOURCES brokers.cpp connection_tests.cpp databases.cpp driver.cpp parameters.cpp secrets.cpp
        address_files.cpp source_files.cpp catalogs.cpp sinks.cpp sources.cpp
        blackhole_driver.cpp file_driver.cpp kafka_driver.cpp nats_driver.cpp postgres_driver.cpp
        parquet_driver.cpp sqlite_driver.cpp stdin_driver.cpp synth_driver.cpp zmq_driver.cpp
    DEPENDS fs_engine_parquet fs_engine_sink fs_engine_source
    PRIVATE_DEPENDS fs_engine_broker_source fs_engine_env_real fs_engine_env_zmq
        fs_engine_postgres_source fs_engine_sink_real)
