# The Connect dialog, parts of forms, and a job's menu and bar.
fs_add_module(ui_start
    SOURCES connect_dialog.cpp form_parts.cpp job_actions.cpp job_bar.cpp job_texts.cpp
    DEPENDS fs_ui_views)
