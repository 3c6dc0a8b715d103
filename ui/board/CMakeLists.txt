# The board page.
fs_add_module(ui_board
    SOURCES all_jobs_view.cpp board_accessible.cpp board_bar.cpp board_choice.cpp board_items.cpp board_layout.cpp board_menus.cpp board_view.cpp move_plan.cpp node_strip.cpp plan_draft.cpp plan_tray.cpp shard_board.cpp
        board_input.cpp board_scene.cpp draft_editor.cpp requested_moves.cpp shard_card_item.cpp shard_drag_controller.cpp
        frame_layout.cpp partition_controls.cpp partition_frame_item.cpp
    DEPENDS fs_ui_models fs_ui_widgets)
