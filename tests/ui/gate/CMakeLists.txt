if(TARGET fs_scripted_link)
    fs_add_test(tst_gate SOURCES tst_gate.cpp DEPENDS fs_ui_board)
    fs_add_test(tst_board_draft SOURCES tst_board_draft.cpp DEPENDS fs_ui_board)
    fs_add_test(tst_console_rehearsal SOURCES tst_console_rehearsal.cpp
        DEPENDS fs_app_links fs_ui_board)
endif()
