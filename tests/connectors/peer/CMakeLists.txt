# The other side of the tests of Kafka: see ../brokers.py.
add_executable(kafka_peer kafka_peer.cpp)
target_link_libraries(kafka_peer PRIVATE fs_common fs_engine_broker PkgConfig::RDKAFKA)
set_target_properties(kafka_peer PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

# A repository of checkpoints by itself: see ../repositories.py.
add_executable(repository_peer repository_peer.cpp)
target_link_libraries(repository_peer PRIVATE fs_common fs_engine_repository fs_engine_env_real)
set_target_properties(repository_peer PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
