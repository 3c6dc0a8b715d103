# The links of all Markdown pages, and the commands of the README and the tutorial.
if(NOT TARGET foreshard)
    return()
endif()
fs_add_python_tests()
