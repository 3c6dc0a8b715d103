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
