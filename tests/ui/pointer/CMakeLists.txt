if(TARGET fs_scripted_link)
    fs_add_test(tst_pointer ALONE SOURCES tst_pointer.cpp DEPENDS fs_scripted_link fs_ui)
    set_property(TEST tst_pointer APPEND PROPERTY ENVIRONMENT
        "LSAN_OPTIONS=suppressions='${PROJECT_SOURCE_DIR}/tests/sanitizers/leaks.txt'")
endif()
