# Reads the copy of the buffer boxes that clusters of data formats 2 and 3 kept in NATS JetStream.
fs_compile_quickly()
fs_add_module(engine_replica
    SOURCES batch_reader.cpp replica_format.cpp replica_streams.cpp
    DEPENDS fs_engine_edge fs_engine_broker PkgConfig::NATS)
