# What the console's tests share: the scripted engine (users link fs_scripted_link), and
# programs on it: one saves pictures of every view, one measures what a tick costs.
# ui_live_pictures saves the views of a real engine.
if(TARGET fs_ui)
    fs_add_module(scripted_link SOURCES scripted_link.cpp
        DEPENDS fs_ui_bridge)
    fs_add_module(history_week SOURCES history_week.cpp DEPENDS fs_app_links Qt6::Test)
    foreach(source ui_gallery.cpp ui_bench.cpp ui_live_pictures.cpp)
        get_filename_component(program ${source} NAME_WE)
        add_executable(${program} ${source})
        target_link_libraries(${program} PRIVATE fs_common fs_scripted_link fs_ui Qt6::Test)
        set_target_properties(${program} PROPERTIES
            RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
    endforeach()
    target_link_libraries(ui_gallery PRIVATE fs_app_links)
    target_link_libraries(ui_live_pictures PRIVATE fs_app_links)
    target_link_libraries(ui_bench PRIVATE fs_history_week)
endif()

# Small file systems, for tests of full disks.
add_library(fs_small_mount STATIC small_mount.cpp)
target_include_directories(fs_small_mount PUBLIC ${CMAKE_SOURCE_DIR})
target_link_libraries(fs_small_mount PRIVATE fs_common)
