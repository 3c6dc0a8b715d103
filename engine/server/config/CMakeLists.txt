# Apart, so that the fuzzer need not link an engine.
fs_add_module(server_text_settings SOURCES text_settings.cpp DEPENDS fs_engine_base)
# The stored settings of a job and of its cluster.
fs_add_module(server_config
    SOURCES stored_settings.cpp
    DEPENDS fs_server_host fs_server_text_settings
    PRIVATE_DEPENDS PkgConfig::ZSTD)
