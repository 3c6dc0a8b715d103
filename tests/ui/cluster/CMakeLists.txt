if(TARGET fs_scripted_link)
    fs_add_test(tst_cluster_page SOURCES tst_cluster_page.cpp
        DEPENDS fs_scripted_link fs_ui_window)
endif()
