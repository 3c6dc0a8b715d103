# The timeline page.
fs_add_module(ui_timeline
    SOURCES timeline_details.cpp timeline_legend.cpp timeline_painter.cpp timeline_rows.cpp timeline_scene.cpp
        timeline_view.cpp timeline_widget.cpp timeline_input.cpp lane_figures.cpp mark_layout.cpp mark_row.cpp savepoint_panel.cpp
    DEPENDS fs_ui_models fs_ui_widgets)
