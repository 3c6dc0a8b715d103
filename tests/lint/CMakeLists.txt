# The lint step of CI, on a scratch project.
add_test(NAME tst_lint COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/tst_lint.py -v)
