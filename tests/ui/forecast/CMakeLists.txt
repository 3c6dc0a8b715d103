if(TARGET fs_scripted_link)
    fs_add_test(tst_forecast_page SOURCES tst_forecast_page.cpp DEPENDS fs_scripted_link fs_ui_forecast)
    fs_add_test(tst_demo_story SOURCES tst_demo_story.cpp
        DEPENDS fs_app_console_demo fs_scripted_link fs_ui_forecast TIMEOUT 600)
    if(FORESHARD_SANITIZE) # Its engine then needs more than one core.
        set_tests_properties(tst_demo_story PROPERTIES RUN_SERIAL ON)
    endif()
endif()
