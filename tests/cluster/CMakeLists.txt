# Clusters of real processes. The long trials beside these are run by `./dev cluster`.
if(NOT TARGET foreshard)
    return()
endif()
fs_add_python_tests()
if(FORESHARD_SANITIZE) # One of these clusters then needs two cores.
    set_tests_properties(tst_partition_autoscale tst_whole_story PROPERTIES RUN_SERIAL ON)
endif()

add_library(skewed_clock MODULE skewed_clock.cpp)
fs_omit_sanitizers(skewed_clock)
target_link_libraries(skewed_clock PRIVATE fs_common ${CMAKE_DL_LIBS})
set_target_properties(skewed_clock PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
