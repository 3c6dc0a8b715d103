# SQL expressions: their types, and their evaluation on columns.
fs_add_module(engine_pipeline_scalar
    SOURCES casts.cpp comparisons.cpp evaluator.cpp function_table.cpp functions.cpp json_functions.cpp
        json_view.cpp kernel.cpp number_functions.cpp pattern_functions.cpp scalar_text.cpp
        text_functions.cpp text_memo.cpp time_fields.cpp time_format.cpp time_functions.cpp unicode_text.cpp
        value_text.cpp
    DEPENDS fs_engine_pipeline fs_engine_format
    PRIVATE_DEPENDS ${RE2_LIBRARY} PkgConfig::CRYPTO)
