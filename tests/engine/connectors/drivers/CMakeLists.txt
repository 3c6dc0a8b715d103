fs_add_test(tst_connector_registry SOURCES tst_connector_registry.cpp
    DEPENDS fs_engine_drivers fs_engine_pipeline_table)
fs_add_test(tst_connection_tests SOURCES tst_connection_tests.cpp TIMEOUT 300
    DEPENDS fs_engine_drivers fs_engine_broker fs_engine_env_real fs_engine_sink_real
        cppzmq PkgConfig::NATS PkgConfig::RDKAFKA)
