# The main window and everything around its pages.
fs_add_module(ui_window
    SOURCES cluster_window.cpp command_palette.cpp desktop_notice.cpp drawer.cpp drawer_rows.cpp gate_question.cpp
        health_header.cpp incident_report.cpp keeping_acts.cpp
        layouts.cpp limits_dialog.cpp main_window.cpp places.cpp popup_keys.cpp
        report_dialog.cpp shortcut_sheet.cpp standing.cpp status_message_bar.cpp
        status_panels.cpp time_strip.cpp console_actions.cpp
        navigation_bar.cpp page_links.cpp page_stack.cpp partition_filter.cpp state_bar.cpp
        window_menus.cpp window_news.cpp window_settings.cpp survivor_panel.cpp
        sample_guide.cpp sample_texts.cpp
    DEPENDS fs_ui_inspector fs_ui_tree fs_ui_views Qt6::DBus)
