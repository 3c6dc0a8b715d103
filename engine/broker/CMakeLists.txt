# Kafka and NATS JetStream: addresses and clients, for sources and sinks.
fs_add_module(engine_broker SOURCES broker_address.cpp kafka_client.cpp nats_client.cpp
    DEPENDS fs_engine_base
    PRIVATE_DEPENDS fs_engine_source PkgConfig::RDKAFKA PkgConfig::NATS)
