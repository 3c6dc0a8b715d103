if(TARGET fs_scripted_link)
    fs_add_test(tst_forecast_page SOURCES tst_forecast_page.cpp DEPENDS fs_scripted_link fs_ui_forecast)
endif()
