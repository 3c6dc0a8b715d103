fs_add_module(app_forecast
    SOURCES forecast_link.cpp machine_forecasts.cpp predictor_hub.cpp supervised_predictor.cpp
    DEPENDS fs_app_machine fs_engine_partition_capacity)
