# Status and reports as JSON and text.
fs_add_module(server_report
    SOURCES machine_report.cpp operator_report.cpp period_report.cpp plan_report.cpp reject_keys.cpp report_json.cpp
        shard_moment.cpp source_report.cpp capacity_report.cpp savepoint_report.cpp stage_report.cpp
        catalog_report.cpp
        partition_report.cpp diagnosis_report.cpp support_bundle.cpp shard_tables.cpp
    DEPENDS fs_engine_archive fs_engine_env_real fs_engine_history
    PRIVATE_DEPENDS nlohmann_json::nlohmann_json)
