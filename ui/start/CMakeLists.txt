# The Connect dialog, the job form, and a job's menu and bar.
fs_add_module(ui_start
    SOURCES connect_dialog.cpp connector_address.cpp connector_row.cpp dialect_panel.cpp form_parts.cpp
        job_actions.cpp job_bar.cpp job_dialog.cpp job_examples.cpp job_form.cpp job_preview.cpp
        job_texts.cpp sql_editor.cpp sql_highlighter.cpp sql_panel.cpp sql_tokens.cpp
    DEPENDS fs_ui_views)
