fs_add_module(server_forecast
    SOURCES forecast_link.cpp machine_forecasts.cpp predictor_hub.cpp supervised_predictor.cpp
    DEPENDS fs_server_machine fs_engine_partition_capacity)
