if(TARGET fs_scripted_link)
    fs_add_test(tst_timeline SOURCES tst_timeline.cpp DEPENDS fs_scripted_link fs_ui_timeline)
    fs_add_test(tst_checkpoints_page SOURCES tst_checkpoints_page.cpp DEPENDS fs_scripted_link fs_ui_views)
endif()
