fs_compile_quickly()
fs_add_module(engine_http SOURCES http_client.cpp DEPENDS fs_engine_base PRIVATE_DEPENDS PkgConfig::CURL)
