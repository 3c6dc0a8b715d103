# SQL expressions over the fields of a row.
fs_add_module(engine_expression
    SOURCES expression.cpp statement.cpp
    DEPENDS fs_engine_model
    PRIVATE_DEPENDS PkgConfig::SQLITE)
