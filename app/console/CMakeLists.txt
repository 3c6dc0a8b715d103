add_subdirectory(clusters)
fs_add_module(app_console
    SOURCES console.cpp demo_backend.cpp entry_actions.cpp entry_list.cpp open_backend.cpp
        open_entries.cpp
    DEPENDS fs_app_console_clusters fs_app_console_jobs fs_server_host fs_app_links fs_ui
        fs_app_console_workbench fs_app_console_demo)

add_executable(foreshard-console main.cpp options.cpp)
target_link_libraries(foreshard-console PRIVATE fs_common fs_app_allocator fs_app_console fs_app_manual fs_qt_common)
fs_embed_text(foreshard-console kConsoleManualText ${CMAKE_CURRENT_SOURCE_DIR}/manual.txt)
