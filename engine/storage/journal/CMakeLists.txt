fs_add_module(engine_journal SOURCES journal.cpp segment_format.cpp segment_reader.cpp clean_seal.cpp
    DEPENDS fs_engine_env fs_engine_wire)
