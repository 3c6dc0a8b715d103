# The parts of the Overview page: job graph, alerts, forecast summary and live tail.
fs_add_module(ui_overview
    SOURCES alerts_panel.cpp forecast_summary.cpp job_graph.cpp job_stages.cpp live_tail.cpp
        pipeline_graph.cpp stage_card.cpp tail_panel.cpp tail_table.cpp titled_panel.cpp
        account_texts.cpp label_bars.cpp rows_view.cpp trace_cards.cpp trace_path.cpp waiting_notice.cpp
        diagnosis_banner.cpp
    DEPENDS fs_ui_models fs_ui_widgets)
