# `foreshard backtest`.
fs_add_module(app_backtest
    SOURCES arrival_counts.cpp backtest.cpp input_arrivals.cpp warning_report.cpp
    DEPENDS fs_app_bench_capacity fs_engine_warnings fs_server_host
    PRIVATE_DEPENDS fs_app_bench_inputs fs_server_report fs_engine_drivers nlohmann_json::nlohmann_json)
