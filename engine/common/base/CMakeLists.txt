fs_add_module(engine_base SOURCES check.cpp crash_point.cpp crc32c.cpp error.cpp error_catalog.cpp made_bytes.cpp result.cpp)
# std::string::resize_and_overwrite.
set_source_files_properties(made_bytes.cpp PROPERTIES COMPILE_OPTIONS -std=c++2b
    SKIP_PRECOMPILE_HEADERS ON)
