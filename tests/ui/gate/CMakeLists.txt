if(TARGET fs_scripted_link)
    fs_add_test(tst_gate SOURCES tst_gate.cpp DEPENDS fs_ui_board)
    fs_add_test(tst_board_draft SOURCES tst_board_draft.cpp DEPENDS fs_ui_board)
    fs_add_test(tst_console_rehearsal SOURCES tst_console_rehearsal.cpp
        DEPENDS fs_app_links fs_ui_board)
    fs_add_test(tst_cluster_board SOURCES tst_cluster_board.cpp DEPENDS fs_app_links fs_ui)
    fs_add_test(tst_real_cluster_board SOURCES tst_real_cluster_board.cpp
        DEPENDS fs_app_links fs_ui ALONE TIMEOUT 600)
    add_dependencies(tst_real_cluster_board foreshard)
endif()
