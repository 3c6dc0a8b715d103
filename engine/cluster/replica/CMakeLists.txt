# The second copy of the buffer boxes, in NATS JetStream.
fs_add_module(engine_replica
    SOURCES batch_reader.cpp box_files.cpp committer.cpp follower.cpp local_copy.cpp mender.cpp publisher.cpp
        replica_context.cpp replica_format.cpp replica_keeper.cpp replica_streams.cpp
    DEPENDS fs_engine_edge
    PRIVATE_DEPENDS fs_engine_broker fs_engine_env_real PkgConfig::NATS Threads::Threads)
# GCC allows a member of a file-local type only in the main file of a unit.
set_source_files_properties(replica_keeper.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
