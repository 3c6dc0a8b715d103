if(TARGET foreshard-console)
    add_test(NAME tst_console_options
        COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/tst_console_options.py -v)
    fs_set_timeout(180 tst_console_options)
    set_tests_properties(tst_console_options PROPERTIES ENVIRONMENT
        "FORESHARD=$<TARGET_FILE:foreshard>;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/operators")
    fs_add_test(tst_console_tree SOURCES tst_console_tree.cpp DEPENDS fs_app_console TIMEOUT 600 ALONE)
    fs_add_test(tst_console_catalog SOURCES tst_console_catalog.cpp DEPENDS fs_app_console TIMEOUT 600 ALONE)
    fs_add_test(tst_first_minute SOURCES tst_first_minute.cpp DEPENDS fs_app_console TIMEOUT 600 ALONE)
endif()
