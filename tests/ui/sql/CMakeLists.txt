if(TARGET fs_scripted_link)
    fs_add_test(tst_sql_console SOURCES tst_sql_console.cpp
        DEPENDS fs_app_console_jobs fs_scripted_link fs_ui TIMEOUT 300)
endif()
