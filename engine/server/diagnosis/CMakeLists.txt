# Pure: from the status of a job to findings, outlooks and incidents.
fs_add_module(server_diagnosis
    SOURCES cluster_diagnosis.cpp diagnosis_core.cpp fault_rules.cpp flow_trend.cpp
        incident_book.cpp lag_cause.cpp outlook_core.cpp resource_outlooks.cpp
    DEPENDS fs_engine_model fs_engine_warnings)
