fs_add_test(tst_config_file SOURCES tst_config_file.cpp DEPENDS fs_app_settings)
fs_add_test(tst_error_lines
    SOURCES tst_error_lines.cpp ${CMAKE_SOURCE_DIR}/app/cli/error_lines.cpp)
fs_add_test(tst_predictor_watch
    SOURCES tst_predictor_watch.cpp ${CMAKE_SOURCE_DIR}/app/cli/run/predictor_watch.cpp)
# The tests after this one use its progress_line.cpp too.
fs_add_test(tst_progress_line SOURCES tst_progress_line.cpp ${CMAKE_SOURCE_DIR}/app/cli/progress_line.cpp)
fs_add_test(tst_run_progress
    SOURCES tst_run_progress.cpp ${CMAKE_SOURCE_DIR}/app/cli/run/run_progress.cpp
    DEPENDS fs_engine_source)
fs_add_test(tst_terminal_manners SOURCES tst_terminal_manners.cpp
    ${CMAKE_SOURCE_DIR}/app/cli/terminal.cpp)
fs_add_test(tst_worker_advice SOURCES tst_worker_advice.cpp
    DEPENDS fs_app_settings fs_server_partition)
