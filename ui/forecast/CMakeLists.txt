# The Forecast page.
fs_add_module(ui_forecast
    SOURCES capacity_scene.cpp card_list.cpp forecast_chart_panel.cpp forecast_view.cpp
        incident_cards.cpp model_cards.cpp proposal_cards.cpp proposal_panel.cpp
        demo_texts.cpp demo_view.cpp effect_cards.cpp rate_backtest.cpp outlook_list.cpp
    DEPENDS fs_ui_models fs_ui_widgets)
