# SQL expressions: their types, and their evaluation on columns.
fs_add_module(engine_pipeline_scalar
    SOURCES array_calls.cpp array_functions.cpp array_values.cpp value_order.cpp
        big_integer.cpp byte_functions.cpp casts.cpp comparisons.cpp container_functions.cpp
        evaluator.cpp function_table.cpp functions.cpp json_forms.cpp json_functions.cpp json_view.cpp
        kernel.cpp lua_functions.cpp number_functions.cpp numeric.cpp numeric_functions.cpp pattern_functions.cpp
        result_types.cpp scalar_text.cpp stored_text.cpp text_functions.cpp text_memo.cpp
        time_arithmetic.cpp time_fields.cpp time_format.cpp time_functions.cpp unicode_text.cpp
        jsonb_functions.cpp posix_regex.cpp postgres_functions.cpp type_modifier.cpp value_text.cpp
        foreign_types.cpp
        regex_search.cpp series_functions.cpp
        array_edits.cpp interval_functions.cpp json_edits.cpp json_path.cpp json_path_functions.cpp
        number_formats.cpp text_formats.cpp
    DEPENDS fs_engine_pipeline fs_engine_format
    PRIVATE_DEPENDS fs_engine_encoding fs_engine_operator_user ${RE2_LIBRARY} PkgConfig::CRYPTO PkgConfig::GMP)
