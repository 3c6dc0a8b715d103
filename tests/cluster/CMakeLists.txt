# Clusters of real processes. The long trials beside these are run by `./dev cluster`.
if(NOT TARGET foreshard)
    return()
endif()
fs_add_python_tests()

add_library(skewed_clock MODULE skewed_clock.cpp)
fs_omit_sanitizers(skewed_clock)
target_link_libraries(skewed_clock PRIVATE fs_common ${CMAKE_DL_LIBS})
set_target_properties(skewed_clock PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
