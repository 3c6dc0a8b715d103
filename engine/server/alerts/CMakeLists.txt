# Runs the diagnosis, stores its incidents and sends notifications.
fs_add_module(server_alerts
    SOURCES alert_monitor.cpp alert_sender.cpp alert_settings.cpp incident_file.cpp
    DEPENDS fs_server_diagnosis fs_engine_env_real
    PRIVATE_DEPENDS fs_server_provision fs_server_report fs_engine_http nlohmann_json::nlohmann_json)
