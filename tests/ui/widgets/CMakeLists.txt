if(TARGET fs_ui_widgets)
    fs_add_test(tst_widgets SOURCES tst_widgets.cpp DEPENDS fs_ui_widgets)
endif()
