# What released programs have written or offered still works.
if(NOT TARGET foreshard)
    return()
endif()
fs_add_python_tests()
