# Pure: what control decides.
fs_add_module(engine_control_core
    SOURCES
        assign_message.cpp
        balancer.cpp
        checkpoint_core.cpp
        command_core.cpp
        control_core.cpp
        drain_watch.cpp
        drill_core.cpp
        end_core.cpp
        latency_figures.cpp
        message_gate.cpp
        owned_shards.cpp
        ownership_core.cpp
        placement.cpp
        plan_commands.cpp
        plan_core.cpp
        plan_trust.cpp
        planner.cpp
        promise_watch.cpp
        quarantine_core.cpp
        recovery_forecast.cpp
        reshard_core.cpp
        restore_core.cpp
        run_figures.cpp
        snapshot_builder.cpp
        standby_advice.cpp
        standby_core.cpp
        undo.cpp
        view/closing_forecast.cpp
        view/edge_table.cpp
        view/effects.cpp
        view/load_core.cpp
        view/load_tracker.cpp
        view/node_speeds.cpp
        view/node_table.cpp
        view/sink_monitor.cpp
    DEPENDS fs_engine_control_log fs_engine_predict)
# How it meets the world.
fs_add_module(engine_control
    SOURCES control_driver.cpp history_watch.cpp log_writer.cpp repository_keeper.cpp space_reserve.cpp
    DEPENDS fs_engine_control_core)
