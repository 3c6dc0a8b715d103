fs_add_module(engine_source
    SOURCES
        csv_format.cpp
        field_values.cpp
        json_scan.cpp
        jsonl_format.cpp
        lines_format.cpp
        merged_source.cpp
        nearest_name.cpp
        pipe_resume.cpp
        push_queue.cpp
        pushed_source.cpp
        readable.cpp
        record_parser.cpp
        row_reader.cpp
        row_shaper.cpp
        shop_script.cpp
        shop_stream.cpp
        source.cpp
        source_file.cpp
        source_fingerprint.cpp
        source_uri.cpp
        synth.cpp
        text_check.cpp
        utf8.cpp
        warped_source.cpp
    DEPENDS fs_engine_model fs_engine_env fs_engine_wire fs_engine_expression
    PRIVATE_DEPENDS PkgConfig::RE2 PkgConfig::XXHASH)
