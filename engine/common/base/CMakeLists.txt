fs_add_module(engine_base SOURCES check.cpp crash_point.cpp crc32c.cpp error.cpp error_catalog.cpp letter_case.cpp
    made_bytes.cpp result.cpp)
