# Pure: what control decides.
fs_add_module(engine_control_core
    SOURCES
        command_core.cpp
        control_core.cpp
        drain_watch.cpp
        drill_core.cpp
        end_core.cpp
        latency_figures.cpp
        message_gate.cpp
        run_figures.cpp
        snapshot_builder.cpp
        memory/blob_store.cpp
        memory/capacity_clock.cpp
        memory/hour_codec.cpp
        memory/load_history.cpp
        memory/load_memory.cpp
        memory/minute_recorder.cpp
        memory/offered_meter.cpp
        memory/shard_outlook.cpp
        plans/balancer.cpp
        plans/lookahead.cpp
        plans/peak_planner.cpp
        plans/plan_commands.cpp
        plans/plan_core.cpp
        plans/plan_trust.cpp
        plans/planner.cpp
        plans/preparation_log.cpp
        plans/promise_watch.cpp
        plans/standby_advice.cpp
        plans/undo.cpp
        pool/node_pool.cpp
        pool/pool_moves.cpp
        pool/provision_orders.cpp
        scaling/action_log.cpp
        scaling/autoscaler.cpp
        scaling/capacity_core.cpp
        scaling/capacity_plan.cpp
        scaling/capacity_trail.cpp
        scaling/demand_window.cpp
        scaling/expectations.cpp
        scaling/incident_log.cpp
        scaling/late_counter.cpp
        scaling/savings_estimate.cpp
        shards/assign_message.cpp
        shards/checkpoint_core.cpp
        shards/owned_shards.cpp
        shards/ownership_core.cpp
        shards/placement.cpp
        shards/quarantine_core.cpp
        shards/recovery_forecast.cpp
        shards/reshard_core.cpp
        shards/restore_core.cpp
        shards/standby_core.cpp
        view/closing_forecast.cpp
        view/edge_table.cpp
        view/effects.cpp
        view/load_core.cpp
        view/load_tracker.cpp
        view/node_speeds.cpp
        view/node_table.cpp
        view/sink_monitor.cpp
    DEPENDS fs_engine_capacity fs_engine_control_log fs_engine_predict)
# How it meets the world.
fs_add_module(engine_control
    SOURCES cluster_driver.cpp
        control_driver.cpp history_watch.cpp log_writer.cpp repository_keeper.cpp space_reserve.cpp
    DEPENDS fs_engine_control_core)
