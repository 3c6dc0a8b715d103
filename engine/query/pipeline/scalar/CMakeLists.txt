# SQL expressions: their types, and their evaluation on columns.
fs_add_module(engine_pipeline_scalar
    SOURCES array_calls.cpp array_functions.cpp array_values.cpp value_order.cpp
        big_integer.cpp text/byte_functions.cpp casts.cpp comparisons.cpp container_functions.cpp
        evaluator.cpp function_table.cpp functions.cpp json/json_forms.cpp json/json_functions.cpp json/json_view.cpp
        kernel.cpp lua_functions.cpp number_functions.cpp numeric.cpp numeric_functions.cpp text/pattern_functions.cpp
        result_types.cpp scalar_text.cpp stored_text.cpp text/text_functions.cpp text/text_memo.cpp
        time_arithmetic.cpp time_fields.cpp time_format.cpp time_functions.cpp text/unicode_text.cpp
        json/jsonb_functions.cpp text/posix_regex.cpp postgres_functions.cpp type_modifier.cpp value_text.cpp
        foreign_types.cpp postgres_text.cpp time_input.cpp value_input.cpp
        text/regex_search.cpp series_functions.cpp
        array_edits.cpp interval_functions.cpp json/json_edits.cpp json/json_path.cpp json/json_path_functions.cpp
        number_formats.cpp text/text_formats.cpp
    DEPENDS fs_engine_pipeline fs_engine_format
    PRIVATE_DEPENDS fs_engine_encoding fs_engine_operator_user ${RE2_LIBRARY} PkgConfig::CRYPTO PkgConfig::GMP)
