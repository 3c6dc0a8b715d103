add_executable(foreshard main.cpp backtest_command.cpp cluster/backup_command.cpp cluster/cluster_command.cpp cluster/cluster_up_command.cpp command_tree.cpp crash_points_command.cpp
    ctl/ctl_client.cpp ctl/ctl_command.cpp data_commands.cpp deadletter_command.cpp run/dry_run_json.cpp error_lines.cpp history_command.cpp key_commands.cpp locate_command.cpp
    compare_command.cpp compared_table.cpp ctl/ctl_drill.cpp ctl/ctl_job_command.cpp ctl/ctl_on_call.cpp cluster/cluster_recovery.cpp cluster/cluster_status.cpp cluster/settings_command.cpp cluster/job_task_command.cpp
    manual_commands.cpp cluster/member_command.cpp moment.cpp past_moment.cpp run/pg_listen.cpp pg_slots_command.cpp predict_commands.cpp run/predictor_watch.cpp
    produce_command.cpp progress_line.cpp rehearse_command.cpp reject_commands.cpp set_aside_command.cpp ctl/reply_output.cpp run/reprocess.cpp run/retry.cpp run/run_command.cpp run/run_progress.cpp
    cluster/invite_command.cpp origin.cpp cluster/restore_command.cpp run/run_edit.cpp run/run_settings.cpp cluster/serve_command.cpp ctl/silence_advice.cpp sink_command.cpp run/source_verdict.cpp terminal.cpp usage_advice.cpp why_command.cpp)
target_link_libraries(foreshard PRIVATE PkgConfig::ZSTD fs_common fs_app_allocator fs_app_backtest fs_server_backup fs_server_generation fs_server_host fs_app_bench_inputs fs_app_bench_capacity fs_app_manual
    fs_server_local_cluster fs_server_machine fs_server_partition fs_server_monitor fs_app_settings fs_engine_postgres_source fs_engine_repository fs_engine_rehearsal CLI11::CLI11 nlohmann_json::nlohmann_json)
if(FORESHARD_QUICK_BUILD)
    target_sources(foreshard PRIVATE omitted_commands.cpp)
else()
    target_sources(foreshard PRIVATE bench_command.cpp simulate_command.cpp)
    target_link_libraries(foreshard PRIVATE fs_app_bench fs_app_bench_nexmark fs_engine_simulation)
endif()
fs_embed_text(foreshard kManualText ${CMAKE_CURRENT_SOURCE_DIR}/manual.txt)
# The work is done in other folders, and the optimiser takes long over the templates of CLI11.
target_compile_options(foreshard PRIVATE
    $<$<CONFIG:RelWithDebInfo>:-Og $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>>)
