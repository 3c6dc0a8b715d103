fs_add_test(tst_capacity_rules SOURCES tst_capacity_rules.cpp DEPENDS fs_engine_capacity)
fs_add_test(tst_capacity_forecast SOURCES tst_capacity_forecast.cpp
    DEPENDS fs_engine_capacity_study TIMEOUT 300)
fs_add_test(tst_capacity_advice SOURCES tst_capacity_advice.cpp
    DEPENDS fs_engine_predict_service TIMEOUT 300)
fs_add_test(tst_rate_forecaster SOURCES tst_rate_forecaster.cpp DEPENDS fs_engine_capacity_forecast
    TIMEOUT 300)
