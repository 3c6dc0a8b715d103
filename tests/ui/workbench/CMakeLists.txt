if(TARGET fs_scripted_link)
    fs_add_test(tst_workbench SOURCES tst_workbench.cpp TIMEOUT 600
        DEPENDS fs_app_console_workbench fs_ui fs_engine_broker fs_engine_sink_real PkgConfig::NATS)
    fs_add_test(tst_sql_service SOURCES tst_sql_service.cpp TIMEOUT 600
        DEPENDS fs_app_console_workbench fs_ui fs_engine_broker fs_engine_sink_real PkgConfig::NATS
            PkgConfig::RDKAFKA)
    fs_add_test(tst_sql_highlighter SOURCES tst_sql_highlighter.cpp DEPENDS fs_ui)
    add_executable(declare_file EXCLUDE_FROM_ALL declare_file.cpp)
    target_link_libraries(declare_file PRIVATE fs_common fs_app_console_workbench)
endif()
