# The one wiring of an engine.
fs_compile_quickly()
fs_add_module(engine_assembly SOURCES control_seats.cpp engine_parts.cpp
    DEPENDS fs_engine_archive fs_engine_control fs_engine_edge fs_engine_node fs_engine_predict_service
        fs_engine_pipeline)
