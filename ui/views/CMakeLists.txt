# The window, and the pages that need no folder of their own.
fs_add_module(ui_views
    SOURCES command_palette.cpp correlation_start.cpp correlation_view.cpp desktop_notice.cpp drawer.cpp drawer_rows.cpp events_view.cpp forecast_view.cpp handbook.cpp health_header.cpp incident_report.cpp limits_dialog.cpp inspector_panel.cpp keeping_acts.cpp layouts.cpp load_charts.cpp
        load_charts_panel.cpp load_charts_table.cpp load_charts_words.cpp machine_panel.cpp main_window.cpp main_window_actions.cpp pages.cpp places.cpp
        raft_view.cpp record_life.cpp results_view.cpp save_page.cpp shard_answer.cpp shortcut_sheet.cpp standing.cpp status_message_bar.cpp
        operators_view.cpp result_chart_panel.cpp result_texts.cpp
        cluster_window.cpp report_dialog.cpp status_panels.cpp streams_view.cpp time_strip.cpp tour.cpp why_sheet.cpp
    DEPENDS fs_ui_board fs_ui_heatmap fs_ui_models fs_ui_timeline fs_ui_widgets Qt6::Charts Qt6::DBus Qt6::Svg)
