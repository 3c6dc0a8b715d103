# Changes a SQL job, and keeps the stages that do not change.
fs_compile_quickly()
fs_add_module(engine_job_edit
    SOURCES backlog.cpp box_copy.cpp continuation.cpp edited_directory.cpp job_edit.cpp plan_edit.cpp
        control_snapshot.cpp row_meaning.cpp saved_rows.cpp sink_edit.cpp stage_rows.cpp
        table_merge.cpp table_order.cpp
    DEPENDS fs_engine_directory fs_engine_generation fs_engine_migration
    PRIVATE_DEPENDS fs_engine_broker_source fs_engine_compiled fs_engine_drivers)
