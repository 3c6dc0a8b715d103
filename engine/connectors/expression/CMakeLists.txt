# SQL expressions over the fields of a row, and over columns of them.
fs_add_module(engine_expression
    SOURCES column_expression.cpp column_program.cpp expression.cpp field_kernels.cpp
        field_number.cpp logic_kernels.cpp number_kernels.cpp program_builder.cpp statement.cpp
        text_kernels.cpp time_kernels.cpp
    DEPENDS fs_engine_model
    PRIVATE_DEPENDS PkgConfig::SQLITE)
fs_keep_own_units(fs_engine_expression) # the sinks have an SqlValue too
