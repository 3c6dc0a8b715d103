# What the servers of --metrics and --http-listen share.
fs_find_deferred_library(MICROHTTPD libmicrohttpd)
fs_add_module(server_http
    SOURCES http_daemon.cpp
    DEPENDS fs_engine_env_real PkgConfig::MICROHTTPD)
