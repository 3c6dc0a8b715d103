fs_add_test(tst_replica SOURCES tst_replica.cpp TIMEOUT 300
    DEPENDS fs_engine_replica fs_engine_broker fs_engine_env_real fs_engine_env_sim PkgConfig::NATS)
