if(TARGET fs_scripted_link)
    fs_add_test(tst_deploy_screens SOURCES tst_deploy_screens.cpp DEPENDS fs_scripted_link fs_ui TIMEOUT 180)
endif()
