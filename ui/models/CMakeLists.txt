# What the bridge tells, as rows of tables.
fs_add_module(ui_models
    SOURCES checkpoint_status.cpp checkpoint_table_model.cpp event_filter_model.cpp event_recovery_model.cpp event_table_model.cpp
        locate_hits_model.cpp raft_log_model.cpp raft_member_model.cpp shard_metric.cpp shard_table_model.cpp
        text_rows_model.cpp
    DEPENDS fs_ui_bridge)
