# A whole engine in this process.
fs_add_module(server_host
    SOURCES engine_alerts.cpp engine_doors.cpp engine_history.cpp engine_host.cpp engine_sink_door.cpp model_cage.cpp model_keys.cpp
        predictor_model.cpp producer.cpp program_paths.cpp run_options.cpp scenario_player.cpp
        wire_keys.cpp autoscale_options.cpp clock_option.cpp daily_peak.cpp load_transfer.cpp
        pipeline_options.cpp state_memory.cpp kept_log.cpp usage_meter.cpp
        number_forms.cpp
    DEPENDS fs_server_alerts fs_server_sql fs_engine_assembly fs_engine_directory fs_engine_history fs_engine_predict_training
        fs_engine_predict_capacity
    PRIVATE_DEPENDS fs_engine_capacity fs_engine_drivers nlohmann_json::nlohmann_json)
target_compile_definitions(fs_server_host PRIVATE FORESHARD_VERSION="${PROJECT_VERSION}")
