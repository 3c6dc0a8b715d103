# Pure: the forecast behind the warnings, and its scores.
fs_add_module(engine_warnings
    SOURCES seasonal_forecast.cpp warning_scores.cpp
    DEPENDS fs_engine_model)
