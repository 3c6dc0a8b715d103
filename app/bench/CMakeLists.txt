# What the benchmarks share with `foreshard predict` and `backtest`.
fs_add_module(app_bench_inputs
    SOURCES arrival_series.cpp cost_trial.cpp scratch_folder.cpp stream_ticks.cpp
    DEPENDS fs_server_host fs_server_report
    PRIVATE_DEPENDS nlohmann_json::nlohmann_json)
# `foreshard bench`: the engine beside the limits of the machine it runs on.
fs_add_module(app_bench
    SOURCES bench.cpp bench_context.cpp bench_stream.cpp disk_limit.cpp engine_benches.cpp engine_rounds.cpp
        json_limit.cpp memory_limits.cpp memory_source.cpp meter.cpp node_latencies.cpp peer.cpp policy_bench.cpp
        operator_benches.cpp raft_bench.cpp report.cpp reshard_bench.cpp shard_benches.cpp
        file_trials.cpp kafka_trial.cpp nats_trial.cpp producer_trial.cpp source_trial.cpp
        bundled_model.cpp drill_bench.cpp
        child_command.cpp growth_bench.cpp
    DEPENDS fs_app_bench_inputs fs_engine_simulation
    PRIVATE_DEPENDS cppzmq nlohmann_json::nlohmann_json PkgConfig::SIMDJSON PkgConfig::XXHASH Threads::Threads
        fs_engine_broker PkgConfig::NATS PkgConfig::RDKAFKA PkgConfig::ZLIB tsl::robin_map)
# Its line() would be ambiguous with the one of text_line.h.
set_source_files_properties(report.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
fs_keep_own_units(fs_app_bench)
