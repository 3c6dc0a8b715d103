# The real program against computations in another language.
if(NOT TARGET foreshard)
    return()
endif()
foreach(test tst_exact_operators tst_operator_answers tst_operator_handbook)
    add_test(NAME ${test} COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${test}.py -v)
    set_tests_properties(${test} PROPERTIES TIMEOUT 600
        ENVIRONMENT "FORESHARD=$<TARGET_FILE:foreshard>;OPENBLAS_NUM_THREADS=1;OMP_NUM_THREADS=1")
endforeach()
