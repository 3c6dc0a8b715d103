# Pure: features, estimates, gate, classes, intervals, manifest, the module's border.
set(shipped_model ${CMAKE_SOURCE_DIR}/resources/model/shard_predictor.pt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${shipped_model})
file(SHA256 ${shipped_model} shipped_model_sha256)
set(capacity_model ${CMAKE_SOURCE_DIR}/resources/model/capacity_predictor.pt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${capacity_model})
file(SHA256 ${capacity_model} capacity_model_sha256)
fs_add_module(engine_predict
    SOURCES caged_model.cpp features.cpp forecast_core.cpp forecast_gate.cpp interval_policy.cpp
        load_classifier.cpp model_manifest.cpp model_signature.cpp predictor_module.cpp reactive_estimator.cpp series_forecaster.cpp
        replay_budget.cpp spoiled_model.cpp
    DEPENDS fs_engine_model fs_engine_capacity_forecast
    PRIVATE_DEPENDS PkgConfig::SODIUM PkgConfig::CRYPTO nlohmann_json::nlohmann_json ${CMAKE_DL_LIBS})
set_property(SOURCE model_manifest.cpp PROPERTY
    COMPILE_DEFINITIONS FORESHARD_SHIPPED_MODEL="${shipped_model_sha256}"
        FORESHARD_SHIPPED_CAPACITY_MODEL="${capacity_model_sha256}")
# Reads models through Disk.
fs_add_module(engine_predict_models
    SOURCES torch_forecaster.cpp
    DEPENDS fs_engine_predict fs_engine_env)
# The predictor behind a network name.
fs_add_module(engine_predict_service
    SOURCES advice_service.cpp predictor_service.cpp
    DEPENDS fs_engine_predict fs_engine_env fs_engine_wire)
