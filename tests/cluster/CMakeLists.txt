# Clusters of real processes. The long trials beside these are run by `./dev cluster`.
if(NOT TARGET foreshard)
    return()
endif()
file(GLOB scripts CONFIGURE_DEPENDS tst_*.py)
foreach(script IN LISTS scripts)
    get_filename_component(test ${script} NAME_WE)
    add_test(NAME ${test} COMMAND python3 -B ${script} -v)
    set_tests_properties(${test} PROPERTIES TIMEOUT 600 ENVIRONMENT
        "FORESHARD=$<TARGET_FILE:foreshard>;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/operators:${PROJECT_SOURCE_DIR}/tests/connectors;OPENBLAS_NUM_THREADS=1;OMP_NUM_THREADS=1")
endforeach()

add_library(skewed_clock MODULE skewed_clock.cpp)
target_link_libraries(skewed_clock PRIVATE fs_common ${CMAKE_DL_LIBS})
set_target_properties(skewed_clock PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
