# `foreshard bench capacity`.
fs_add_module(app_bench_capacity
    SOURCES capacity_bench.cpp capacity_report.cpp
    DEPENDS fs_server_host fs_engine_capacity_study
    PRIVATE_DEPENDS nlohmann_json::nlohmann_json)
