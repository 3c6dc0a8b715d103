# The start page and the dialog that opens a stream.
fs_add_module(ui_start
    SOURCES dialect_panel.cpp job_examples.cpp job_form.cpp start_page.cpp stream_dialog.cpp
    DEPENDS fs_ui_views)
