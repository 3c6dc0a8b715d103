# The Cluster page: Raft, machines and drills.
fs_add_module(ui_cluster
    SOURCES autoscale_panel.cpp cluster_panel.cpp drill_texts.cpp drills_view.cpp join_dialog.cpp
        leader_rules.cpp leader_timeline.cpp machine_rows.cpp machines_view.cpp member_panel.cpp
        raft_view.cpp term_strip.cpp wrapped_rows.cpp
        invitation_dialog.cpp machine_log_panel.cpp machine_process_buttons.cpp
        stop_preparation_button.cpp
    DEPENDS fs_ui_models fs_ui_widgets)
