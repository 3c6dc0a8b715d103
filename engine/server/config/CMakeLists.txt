fs_add_module(server_config SOURCES config_line.cpp DEPENDS fs_engine_base)
