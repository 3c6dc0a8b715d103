# Details and explanations of the selected shard or node.
fs_add_module(ui_inspector
    SOURCES inspector_dock.cpp inspector_panel.cpp shard_answer.cpp why_sheet.cpp
    DEPENDS fs_ui_widgets)
