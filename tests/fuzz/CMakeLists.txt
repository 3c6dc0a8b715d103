# The targets are tests with any compiler, and libFuzzer programs with clang (preset `fuzz`).
add_library(fs_fuzz_stage_targets STATIC fuzz_target.cpp partition_targets.cpp sql_targets.cpp)
target_link_libraries(fs_fuzz_stage_targets
    PUBLIC fs_engine_wire
    PRIVATE fs_common fs_engine_broker fs_engine_pipeline_stage fs_engine_sql fs_partition_cuts fs_partition_log)

add_library(fs_fuzz_editor_target STATIC editor_target.cpp)
target_link_libraries(fs_fuzz_editor_target PRIVATE fs_common fs_qt_common fs_engine_model Qt6::Core)
if(FORESHARD_WITH_CONSOLE)
    target_link_libraries(fs_fuzz_editor_target PRIVATE fs_ui_workbench)
else()
    # As in the preset `fuzz`. These two files need only Qt Core.
    target_sources(fs_fuzz_editor_target PRIVATE ${PROJECT_SOURCE_DIR}/ui/workbench/sql_statements.cpp
        ${PROJECT_SOURCE_DIR}/ui/workbench/sql_tokens.cpp)
endif()

add_library(fs_fuzz_targets STATIC all_targets.cpp message_targets.cpp mutator.cpp store_targets.cpp text_targets.cpp
    history_target.cpp pgoutput_target.cpp pgwire_targets.cpp wire_targets.cpp)
target_link_libraries(fs_fuzz_targets
    PUBLIC fs_fuzz_stage_targets fs_fuzz_editor_target
    PRIVATE fs_engine_cluster_overview fs_engine_operator_user fs_engine_repository
    PRIVATE fs_common fs_engine_archive fs_engine_box fs_engine_checkpoint fs_engine_cluster fs_engine_control_log fs_engine_correlation
        fs_engine_cluster_history fs_engine_encoding_messages fs_engine_postgres_decoding fs_engine_source fs_engine_node fs_engine_parquet fs_engine_predict_training fs_server_diagnosis fs_server_token fs_server_pgwire fs_server_tables fs_app_config_text fs_server_text_settings)

# The programs NAME and NAME_corpus, for the targets that the C++ function `targets` returns.
function(fs_add_fuzzer name targets library)
    add_executable(${name}_corpus fuzz_corpus.cpp)
    set(programs ${name}_corpus)
    if(FORESHARD_FUZZ)
        add_executable(${name} fuzz_main.cpp)
        target_link_options(${name} PRIVATE -fsanitize=fuzzer)
        list(APPEND programs ${name})
    endif()
    foreach(program IN LISTS programs)
        target_compile_definitions(${program} PRIVATE FS_FUZZ_TARGETS=${targets})
        target_link_libraries(${program} PRIVATE fs_common ${library})
    endforeach()
endfunction()

fs_add_fuzzer(fuzz allTargets fs_fuzz_targets)
if(FORESHARD_FUZZ)
    # Builds faster, without control, membership, nodes, the archive and the forecast.
    fs_add_fuzzer(fuzz_stages stageTargets fs_fuzz_stage_targets)
else()
    fs_add_test(tst_fuzz_targets SOURCES tst_fuzz_targets.cpp DEPENDS fs_fuzz_targets TIMEOUT 300)
endif()
