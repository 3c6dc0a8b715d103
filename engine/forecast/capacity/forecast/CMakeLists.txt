# Pure: the long-horizon forecast and its outcome gate.
fs_add_module(engine_capacity_forecast
    SOURCES capacity_advisor.cpp lead_forecaster.cpp linear_quantile.cpp load_features.cpp outcome_gate.cpp
        rate_forecaster.cpp
    DEPENDS fs_engine_capacity)
