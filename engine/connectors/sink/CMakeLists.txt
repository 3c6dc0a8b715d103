# Where outputs end: the protocol, durable files of tagged rows, and what a store is told.
fs_add_module(engine_sink
    SOURCES closed_files.cpp commit_plan.cpp fan_out_target.cpp file_target.cpp row_text.cpp sink_driver.cpp sink_file.cpp sink_identity.cpp sink_uri.cpp sink_verify.cpp
        bulk_rows.cpp keyed_messages.cpp partition_sink.cpp pipeline_table.cpp sql_values.cpp
        progress_table.cpp refused_rows.cpp table_binding.cpp table_catalog.cpp table_plan.cpp
        table_record.cpp table_reshape.cpp
        round_gate.cpp sql_store.cpp sql_tables.cpp store.cpp store_session.cpp stream_description.cpp
    DEPENDS fs_engine_env fs_engine_wire
    PRIVATE_DEPENDS PkgConfig::SODIUM)
