# Pieces that pages are put together of.
fs_add_module(ui_widgets
    SOURCES empty_label.cpp event_time_bars.cpp figure_label.cpp figure_list.cpp forecast_band.cpp hit_lanes.cpp named_labels.cpp plain_cell_delegate.cpp plain_table.cpp rehearsal_card.cpp share_delegate.cpp
        handbook.cpp handbook_pages.cpp shard_lanes.cpp
        change_dialog.cpp scroll_area_accessible.cpp wheel_guard.cpp wrapped_column.cpp
        time_axis.cpp time_picker.cpp time_scale.cpp
        forecast_painter.cpp forecast_scene.cpp
    DEPENDS fs_ui_bridge)
