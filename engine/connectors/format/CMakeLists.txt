# Input formats: from bytes to record columns.
fs_add_module(engine_format
    SOURCES column_shaper.cpp csv/csv_columns.cpp form_detection.cpp csv/csv_format.cpp csv/csv_header.cpp
        csv/csv_syntax.cpp decompressor.cpp csv/dialect.cpp field_forms.cpp field_values.cpp json/json_columns.cpp json/json_scan.cpp json/jsonl_format.cpp
        json/connect_json.cpp json/json_items.cpp let_budget.cpp long_row.cpp
        lines_format.cpp nearest_name.cpp readable.cpp record_parser.cpp row_reader.cpp row_scan.cpp
        row_shaper.cpp source_uri.cpp table_fields.cpp text_check.cpp text_decoder.cpp utf8.cpp value_fields.cpp
    DEPENDS fs_engine_model fs_engine_wire fs_engine_expression fs_engine_encoding
    PRIVATE_DEPENDS ${RE2_LIBRARY} PkgConfig::ZSTD PkgConfig::ZLIB ${CCTZ_LIBRARY}
        PkgConfig::SIMDJSON PkgConfig::HIGHWAY)
# GCC allows a member of a file-local type only in the main file of a unit.
set_source_files_properties(json/json_columns.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
