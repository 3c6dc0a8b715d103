if(TARGET fs_scripted_link)
    fs_add_test(tst_row_pages ALONE SOURCES tst_row_pages.cpp
        DEPENDS fs_app_links fs_engine_broker fs_ui PkgConfig::NATS TIMEOUT 600)
endif()
