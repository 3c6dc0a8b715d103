# Typed rows of a source, and the stateless steps of a pipeline.
fs_add_module(engine_pipeline_steps
    SOURCES selection.cpp step_chain.cpp cell_reader.cpp change_events.cpp source_rows.cpp
        computed_times.cpp decoded_values.cpp step_portions.cpp window_bounds.cpp
        debezium_events.cpp debezium_source.cpp debezium_values.cpp message_key.cpp
        border_values.cpp declared_fields.cpp failed_rows.cpp
    DEPENDS fs_engine_pipeline_scalar fs_engine_format fs_engine_encoding fs_engine_operator)
# Defines what format/computed_time.h declares.
target_link_libraries(fs_engine_format PRIVATE fs_engine_pipeline_steps)
