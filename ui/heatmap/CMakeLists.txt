# The heatmap page.
fs_add_module(ui_heatmap
    SOURCES heatmap_grid.cpp heatmap_legend.cpp heatmap_painter.cpp heatmap_view.cpp heatmap_widget.cpp
    DEPENDS fs_ui_models fs_ui_widgets)
