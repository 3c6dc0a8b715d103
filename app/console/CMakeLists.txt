add_executable(foreshard-console main.cpp console.cpp open_backend.cpp demo_backend.cpp options.cpp)
target_link_libraries(foreshard-console PRIVATE fs_common fs_app_allocator fs_app_console_jobs fs_app_host fs_app_links fs_app_manual fs_ui fs_qt_common
    $<TARGET_NAME_IF_EXISTS:fs_app_console_demo>)
fs_embed_text(foreshard-console kConsoleManualText ${CMAKE_CURRENT_SOURCE_DIR}/manual.txt)
