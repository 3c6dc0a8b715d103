if(TARGET fs_ui_widgets)
    fs_add_test(tst_widgets SOURCES tst_widgets.cpp DEPENDS fs_ui_widgets)
    fs_add_test(tst_scroll_area_accessible SOURCES tst_scroll_area_accessible.cpp DEPENDS fs_ui_widgets)
endif()
