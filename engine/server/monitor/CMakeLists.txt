pkg_check_modules(PROMETHEUS REQUIRED IMPORTED_TARGET GLOBAL prometheus-cpp-core)
fs_find_deferred_library(SYSTEMD libsystemd)
fs_add_module(server_monitor
    SOURCES engine_monitor.cpp metrics_page.cpp metrics_server.cpp
    DEPENDS fs_server_host fs_server_http fs_server_report
    PRIVATE_DEPENDS cppzmq PkgConfig::PROMETHEUS PkgConfig::SYSTEMD)
