fs_add_module(engine_env SOURCES durable_appender.cpp tick_timer.cpp DEPENDS fs_engine_base)
