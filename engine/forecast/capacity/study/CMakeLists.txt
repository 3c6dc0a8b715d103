# Pure: the comparison of policies that `bench capacity` reports.
fs_add_module(engine_capacity_study
    SOURCES capacity_study.cpp forecast_run.cpp rival_rules.cpp rule_replay.cpp
    DEPENDS fs_engine_capacity_forecast)
