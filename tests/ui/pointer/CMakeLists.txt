if(TARGET fs_scripted_link)
    fs_add_test(tst_pointer ALONE SOURCES tst_pointer.cpp DEPENDS fs_scripted_link fs_ui)
endif()
