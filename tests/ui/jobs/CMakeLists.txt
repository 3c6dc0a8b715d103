if(TARGET fs_scripted_link)
    fs_add_test(tst_job_screens SOURCES tst_job_screens.cpp DEPENDS fs_scripted_link fs_ui TIMEOUT 180)
    fs_add_test(tst_local_jobs SOURCES tst_local_jobs.cpp
        DEPENDS fs_app_console_jobs fs_app_links fs_ui fs_engine_sink_real TIMEOUT 300)
endif()
