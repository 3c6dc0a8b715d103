fs_add_test(tst_features SOURCES tst_features.cpp DEPENDS fs_engine_predict)
fs_add_test(tst_load_policy SOURCES tst_load_policy.cpp DEPENDS fs_engine_predict)
fs_add_test(tst_forecast_gate SOURCES tst_forecast_gate.cpp DEPENDS fs_engine_predict)
fs_add_test(tst_series_forecaster SOURCES tst_series_forecaster.cpp DEPENDS fs_engine_predict)
fs_add_test(tst_caged_model SOURCES tst_caged_model.cpp DEPENDS fs_engine_predict)
fs_add_test(tst_model_manifest SOURCES tst_model_manifest.cpp DEPENDS fs_engine_predict_models)
fs_add_test(tst_model_signature SOURCES tst_model_signature.cpp DEPENDS fs_engine_predict)
fs_add_test(tst_predictor_service SOURCES tst_predictor_service.cpp
    DEPENDS fs_engine_predict_service)
fs_add_test(tst_stream_forecast SOURCES tst_stream_forecast.cpp
    DEPENDS fs_app_bench TIMEOUT 120)
if(TARGET foreshard_predictor)
    add_dependencies(tst_stream_forecast foreshard_predictor)
endif()
