# The whole cluster on a virtual clock, and what watches it.
fs_compile_quickly()
# The part that rehearses a plan for the console and for `foreshard rehearse`.
fs_add_module(engine_rehearsal
    SOURCES absences.cpp bit_rot.cpp cluster_shape.cpp cluster_watch.cpp explained_disk.cpp hostile_messages.cpp hostile_sender.cpp message_text.cpp planned_commands.cpp
        poisoned_operator.cpp operator_stream.cpp random_stream.cpp recorded_stream.cpp rehearsal.cpp removed_segment.cpp replaced_source.cpp scripted_forecaster.cpp shard_events.cpp sim_engine.cpp
        sim_sink.cpp sim_source.cpp simulation.cpp
        fault_set.cpp pipeline_stream.cpp checkers/prefix_checker.cpp checkers/stage_checker.cpp checkers/stage_ledger.cpp
        checkers/checkpoint_checker.cpp checkers/frame_ledger.cpp checkers/outputs_checker.cpp checkers/ownership_checker.cpp
        checkers/rebuild_checker.cpp checkers/record_checker.cpp checkers/replacement_checker.cpp checkers/source_checker.cpp
    DEPENDS fs_engine_env_sim fs_engine_assembly fs_engine_sink fs_engine_sql
    PRIVATE_DEPENDS nlohmann_json::nlohmann_json)
# The rest is for `foreshard simulate` and the tests.
fs_add_module(engine_simulation
    SOURCES scale_run.cpp sim_edges.cpp simulate_command.cpp
        partitions/partition_run.cpp partitions/partition_scale.cpp partitions/shared_sink.cpp partitions/sim_backups.cpp partitions/sim_cluster.cpp
        partitions/sim_machine.cpp partitions/sim_topics.cpp partitions/sim_worker.cpp partitions/sim_worker_node.cpp
        partitions/cluster_context.cpp partitions/settings_process.cpp partitions/sim_preparation.cpp
        partitions/sim_producers.cpp partitions/sim_repartitioning.cpp partitions/sim_sink_changes.cpp
        partitions/topic_job.cpp partitions/change_model.cpp partitions/sim_changes.cpp partitions/sim_switch.cpp
    DEPENDS fs_engine_rehearsal fs_engine_simulation_raft
    PRIVATE_DEPENDS nlohmann_json::nlohmann_json fs_engine_broker_source fs_engine_partition_coordinator
        fs_engine_cluster_nodes fs_partition_log fs_partition_repair fs_partition_savepoint
        fs_partition_producers fs_engine_job_change fs_engine_generation fs_engine_change_planner
        fs_engine_cluster_worker fs_server_seeding)
fs_keep_own_units(fs_engine_simulation)
