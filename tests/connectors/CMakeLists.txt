# Sources and sinks: the real program against real files and servers.
if(NOT TARGET foreshard)
    return()
endif()
fs_add_python_tests()
