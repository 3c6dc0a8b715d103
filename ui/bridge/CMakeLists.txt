# The way to an engine, and what was seen of it.
fs_add_module(ui_bridge
    SOURCES alert_book.cpp alert_watch.cpp all_jobs.cpp command_ledger.cpp condition.cpp console_settings.cpp engine_bridge.cpp future_picture.cpp future_texts.cpp happenings.cpp health.cpp partition_texts.cpp past_picture.cpp policy_scores.cpp saved_clusters.cpp shard_commands.cpp shared_selection.cpp snapshot_history.cpp
        change_gate.cpp checkpoint_changes.cpp cluster_changes.cpp command_change.cpp plan_effect.cpp proposal_command.cpp shard_changes.cpp
        cluster_marks.cpp outages.cpp result_bars.cpp time_range.cpp
        checkpoint_effect.cpp diagnosis_texts.cpp scaling_effect.cpp
    DEPENDS fs_ui_theme)
