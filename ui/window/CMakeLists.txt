# The main window and everything around its pages.
fs_add_module(ui_window
    SOURCES cluster_window.cpp command_palette.cpp desktop_notice.cpp drawer.cpp drawer_rows.cpp guarded_mode.cpp
        handbook.cpp health_header.cpp incident_report.cpp inspector_panel.cpp keeping_acts.cpp
        layouts.cpp limits_dialog.cpp main_window.cpp main_window_actions.cpp places.cpp
        report_dialog.cpp shard_answer.cpp shortcut_sheet.cpp standing.cpp status_message_bar.cpp
        status_panels.cpp time_strip.cpp tour.cpp why_sheet.cpp
    DEPENDS fs_ui_views Qt6::DBus)
