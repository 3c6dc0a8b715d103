# Composition roots: the only code that joins engine and console.

# Sanitizers bring an allocator of their own.
add_library(fs_app_allocator INTERFACE)
if(NOT FORESHARD_SANITIZE)
    target_sources(fs_app_allocator INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/allocator.cpp)
    target_link_libraries(fs_app_allocator INTERFACE PkgConfig::JEMALLOC)
endif()

fs_compile_quickly()
add_subdirectory(settings)
add_subdirectory(bench)
add_subdirectory(bench/capacity)
add_subdirectory(bench/nexmark)
add_subdirectory(backtest)
add_subdirectory(manual)
add_subdirectory(cli)
if(FORESHARD_WITH_CONSOLE)
    add_subdirectory(links)
    add_subdirectory(console/demo)
    add_subdirectory(console/jobs)
    add_subdirectory(console/workbench)
    add_subdirectory(console)
endif()
