if(TARGET foreshard-console)
    fs_add_test(tst_screen_reader ALONE SOURCES tst_screen_reader.cpp screen_reader.cpp DEPENDS Qt6::DBus
        TIMEOUT 180)
    add_dependencies(tst_screen_reader foreshard foreshard-console)
endif()
