# The way to an engine, and what was seen of it.
fs_add_module(ui_bridge
    SOURCES health/alert_book.cpp health/alert_watch.cpp all_jobs.cpp commands/command_ledger.cpp health/condition.cpp console_settings.cpp engine_bridge.cpp future_picture.cpp future_texts.cpp health/happenings.cpp health/health.cpp partition_texts.cpp past_picture.cpp policy_scores.cpp saved_clusters.cpp commands/shard_commands.cpp shared_selection.cpp snapshot_history.cpp
        commands/change_gate.cpp commands/checkpoint_changes.cpp commands/cluster_changes.cpp commands/command_change.cpp commands/plan_effect.cpp commands/proposal_command.cpp commands/shard_changes.cpp
        cluster_marks.cpp health/outages.cpp result_bars.cpp time_range.cpp
        commands/checkpoint_effect.cpp health/diagnosis_texts.cpp commands/scaling_effect.cpp
    DEPENDS fs_ui_theme)
