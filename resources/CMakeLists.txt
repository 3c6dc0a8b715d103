# The example client is installed as source; the tests run it.
if(FORESHARD_BUILD_TESTS)
    add_executable(example_producer examples/producer.cpp)
    set_target_properties(example_producer PROPERTIES CXX_STANDARD 17)
    target_link_libraries(example_producer PRIVATE fs_common cppzmq)
endif()
