fs_add_module(engine_env SOURCES durable_appender.cpp DEPENDS fs_engine_base)
