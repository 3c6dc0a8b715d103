# The second copy of the buffer boxes, in NATS JetStream.
fs_add_module(engine_replica
    SOURCES batch_reader.cpp box_files.cpp committer.cpp follower.cpp local_copy.cpp mender.cpp publisher.cpp
        replica_context.cpp replica_format.cpp replica_keeper.cpp replica_streams.cpp
    DEPENDS fs_engine_edge
    PRIVATE_DEPENDS fs_engine_broker fs_engine_env_real PkgConfig::NATS Threads::Threads)
