if(TARGET fs_scripted_link)
    fs_add_test(tst_history_period SOURCES tst_history_period.cpp DEPENDS fs_history_week)
    fs_add_test(tst_time_range SOURCES tst_time_range.cpp
        DEPENDS fs_history_week fs_scripted_link fs_ui)
endif()
