# When an engine loads its forecast model.
if(NOT TARGET foreshard)
    return()
endif()
fs_add_python_tests()
