# Composition roots: the only code that joins engine and console.
fs_add_module(app_engine
    SOURCES engine_doors.cpp engine_host.cpp engine_sink_door.cpp model_cage.cpp model_keys.cpp
        predictor_model.cpp producer.cpp program_paths.cpp
        run_options.cpp scenario_player.cpp
        wire_keys.cpp
    DEPENDS fs_engine_assembly fs_engine_source fs_engine_history
        fs_engine_env_real fs_engine_predict_training fs_engine_sink
    PRIVATE_DEPENDS fs_engine_sink_real fs_engine_broker_source nlohmann_json::nlohmann_json)
target_compile_definitions(fs_app_engine PRIVATE FORESHARD_VERSION="${PROJECT_VERSION}")
target_link_libraries(fs_app_engine PUBLIC fs_engine_directory)

# Sanitizers bring an allocator of their own.
add_library(fs_app_allocator INTERFACE)
if(NOT FORESHARD_SANITIZE)
    target_sources(fs_app_allocator INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/allocator.cpp)
    target_link_libraries(fs_app_allocator INTERFACE PkgConfig::JEMALLOC)
endif()

add_subdirectory(report)
add_subdirectory(bench)
add_subdirectory(manual)
add_subdirectory(monitor)
add_subdirectory(machine)
add_subdirectory(cli)
if(FORESHARD_WITH_CONSOLE)
    add_subdirectory(links)
    add_subdirectory(console)
endif()
