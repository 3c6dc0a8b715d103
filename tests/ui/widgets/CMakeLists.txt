if(TARGET fs_scripted_link)
    fs_add_test(tst_widgets SOURCES tst_widgets.cpp DEPENDS fs_scripted_link fs_ui_widgets)
endif()
