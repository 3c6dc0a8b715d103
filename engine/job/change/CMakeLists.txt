# The job records by which a partition changes its sinks, lateness and keep.
fs_compile_quickly()
fs_add_module(engine_job_change
    SOURCES job_change.cpp job_record.cpp
    DEPENDS fs_engine_directory)
