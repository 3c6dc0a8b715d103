# What a data directory is bound to, and how an engine opens it.
fs_compile_quickly()
fs_add_module(engine_directory
    SOURCES input_marks.cpp
        data_format.cpp format_detection.cpp job_meaning.cpp job_switch.cpp member_binding.cpp
        open_directory.cpp rebuilt_stream.cpp
        repository_binding.cpp filling_plan.cpp resink.cpp sink_binding.cpp sink_change.cpp sink_check.cpp
        sink_name.cpp
        sink_output.cpp source_binding.cpp
        source_guard.cpp stream_words.cpp unused_directory.cpp
    DEPENDS fs_engine_archive fs_engine_env_zmq fs_engine_repository fs_engine_sink
    PRIVATE_DEPENDS fs_engine_migration fs_engine_node
        fs_engine_compiled fs_engine_pipeline_table fs_engine_drivers
        fs_engine_broker fs_engine_sink_real)
