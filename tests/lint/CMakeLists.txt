# The lint step of CI, on a scratch project.
add_test(NAME tst_lint COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/tst_lint.py -v)
# What CI selects for a change, and runs in parts.
add_test(NAME tst_ci_selection COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/tst_ci_selection.py -v)
# The script that combines sources into units, and ./dev.
add_test(NAME tst_build_scripts COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/tst_build_scripts.py -v)
