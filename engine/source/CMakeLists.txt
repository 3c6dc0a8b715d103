fs_add_module(engine_source
    SOURCES
        file_census.cpp
        file_ledger.cpp
        file_merge.cpp
        file_names.cpp
        file_reader.cpp
        file_set_source.cpp
        joined_files.cpp
        merge_queue.cpp
        merged_source.cpp
        pipe_resume.cpp
        push_queue.cpp
        pushed_source.cpp
        row_origins.cpp
        shop_script.cpp
        shop_stream.cpp
        source.cpp
        source_file.cpp
        source_fingerprint.cpp
        synth.cpp
        text_input.cpp
        text_source.cpp
        time_check.cpp
        time_merge.cpp
        warped_source.cpp
    DEPENDS fs_engine_env fs_engine_format
    PRIVATE_DEPENDS PkgConfig::XXHASH)
