# The main window and everything around its pages.
fs_add_module(ui_window
    SOURCES cluster_window.cpp command_palette.cpp status/desktop_notice.cpp status/drawer.cpp status/drawer_rows.cpp gate_question.cpp
        status/health_header.cpp incident_report.cpp keeping_acts.cpp
        layouts.cpp limits_dialog.cpp main_window.cpp places.cpp popup_keys.cpp
        report_dialog.cpp shortcut_sheet.cpp status/standing.cpp status/status_message_bar.cpp
        status/status_panels.cpp time_strip.cpp console_actions.cpp
        navigation_bar.cpp page_links.cpp page_stack.cpp partition_filter.cpp status/state_bar.cpp
        window_menus.cpp status/window_news.cpp window_settings.cpp status/survivor_panel.cpp
        sample_guide.cpp sample_texts.cpp
    DEPENDS fs_ui_inspector fs_ui_tree fs_ui_views Qt6::DBus)
