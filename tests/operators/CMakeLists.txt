# The real program against computations in another language.
if(NOT TARGET foreshard)
    return()
endif()
fs_add_python_tests()
