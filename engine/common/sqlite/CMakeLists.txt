fs_add_module(engine_sqlite SOURCES sqlite.cpp DEPENDS fs_engine_base PRIVATE_DEPENDS PkgConfig::SQLITE)
