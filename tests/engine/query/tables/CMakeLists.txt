fs_add_test(tst_table_parsing SOURCES tst_table_parsing.cpp
    DEPENDS fs_engine_pipeline_table fs_engine_encoding_messages)
