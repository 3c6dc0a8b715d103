fs_compile_quickly()
# The job records by which a partition changes its sinks, lateness and keep.
fs_add_module(engine_job_change
    SOURCES job_change.cpp job_record.cpp
    DEPENDS fs_engine_directory)

# Chooses how to change a job.
fs_add_module(engine_change_planner
    SOURCES change_plan.cpp change_planner.cpp restore_planner.cpp
    DEPENDS fs_engine_job_edit)
