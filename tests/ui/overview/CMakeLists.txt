if(TARGET fs_scripted_link)
    fs_add_test(tst_overview SOURCES tst_overview.cpp DEPENDS fs_scripted_link fs_ui)
    fs_add_test(tst_on_call SOURCES tst_on_call.cpp DEPENDS fs_scripted_link fs_ui)
endif()
