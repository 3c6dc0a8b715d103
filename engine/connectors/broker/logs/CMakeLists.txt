# The internal streams of a partitioned cluster, in JetStream or Kafka.
fs_compile_quickly()
fs_add_module(engine_broker_logs
    SOURCES jetstream_reader.cpp kafka_consumers.cpp kafka_producers.cpp kafka_trimmer.cpp
        log_thread.cpp jetstream_log.cpp jetstream_quota.cpp kafka_log.cpp kafka_trial.cpp log_creation.cpp open_logs.cpp
    DEPENDS fs_engine_env
    PRIVATE_DEPENDS fs_engine_broker_source fs_engine_env_real PkgConfig::NATS PkgConfig::RDKAFKA
        PkgConfig::CRYPTO)
