# Kafka and NATS JetStream: addresses and clients, for sources and sinks.
fs_add_module(engine_broker
    SOURCES broker_address.cpp commit_record.cpp nats/jetstream_api.cpp nats/jetstream_trial.cpp kafka/kafka_client.cpp kafka/kafka_token.cpp kafka/kafka_topics.cpp
        kafka/kafka_settings.cpp nats/nats_client.cpp nats/shared_nats.cpp stream_settings.cpp
    DEPENDS fs_engine_model
    PRIVATE_DEPENDS fs_engine_env_real fs_engine_source PkgConfig::RDKAFKA PkgConfig::NATS)
fs_add_module(engine_broker_source
    SOURCES broker_source.cpp cursor_core.cpp feed.cpp feed_options.cpp feed_queue.cpp kafka/kafka_admin.cpp kafka/kafka_feed.cpp
        broker_replay.cpp feed_runner.cpp kafka/kafka_retention.cpp nats/jetstream_queries.cpp message_decoder.cpp registry_client.cpp
        compaction_probe.cpp kafka/kafka_topic_ids.cpp tombstone_guard.cpp schema_cache.cpp
        message_rows.cpp nats/commit_watch.cpp nats/nats_consumer.cpp nats/nats_feed.cpp nats/nats_inbox.cpp broker_listing.cpp broker_sizes.cpp partition_times.cpp
    DEPENDS fs_engine_broker fs_engine_source
    PRIVATE_DEPENDS fs_engine_env_real PkgConfig::RDKAFKA PkgConfig::NATS ${RE2_LIBRARY}
        fs_engine_encoding_messages fs_engine_http)
