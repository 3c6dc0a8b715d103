# The pages that need no folder of their own.
fs_add_module(ui_views
    SOURCES correlation_start.cpp correlation_view.cpp events_view.cpp jobs_view.cpp
        load_charts.cpp load_charts_overlay.cpp load_charts_panel.cpp load_charts_table.cpp load_charts_words.cpp
        operators_view.cpp overview_view.cpp pages.cpp record_life.cpp
        result_chart_panel.cpp result_texts.cpp results_view.cpp save_page.cpp stages_panel.cpp streams_view.cpp
    DEPENDS fs_ui_board fs_ui_cluster fs_ui_deploy
        fs_ui_forecast fs_ui_heatmap fs_ui_models fs_ui_overview fs_ui_timeline fs_ui_widgets Qt6::Charts Qt6::Svg)
# Its enum Page would clash with the struct of pages.h.
set_source_files_properties(load_charts.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
