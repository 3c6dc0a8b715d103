# Tests against one Apache Kafka broker. `./dev interop` also runs the trials beside them.
if(NOT TARGET foreshard)
    return()
endif()
fs_add_python_tests()
