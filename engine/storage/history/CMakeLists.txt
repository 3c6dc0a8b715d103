fs_compile_quickly()
fs_add_module(engine_history
    SOURCES history_driver.cpp history_file.cpp history_reader.cpp history_rows.cpp history_store.cpp read_picture.cpp sample_thinning.cpp
        history_copy.cpp history_reset.cpp history_service.cpp period_codec.cpp sample_rows.cpp
    DEPENDS fs_engine_env fs_engine_model fs_engine_sqlite fs_engine_wire
    PRIVATE_DEPENDS PkgConfig::SQLITE nlohmann_json::nlohmann_json)
