# The real program, driven from outside.
if(NOT TARGET foreshard)
    return()
endif()
add_library(fs_e2e_support STATIC folder.cpp late_socket.cpp made_model.cpp program.cpp stream_file.cpp terminal.cpp)
target_include_directories(fs_e2e_support PUBLIC ${CMAKE_SOURCE_DIR})
target_link_libraries(fs_e2e_support PUBLIC Qt6::Core fs_small_mount PRIVATE fs_common fs_qt_common fs_engine_base)

# One a line.
set(FORESHARD_E2E_TESTS
    tst_aggregates.cpp
    tst_answers.cpp
    tst_bad_input.cpp
    tst_busy_machine.cpp
    tst_command_table.cpp
    tst_compression.cpp
    tst_ctl.cpp
    tst_decisions.cpp
    tst_exactly_once.cpp
    tst_hostile_senders.cpp
    tst_sink_identity.cpp
    tst_figures.cpp
    tst_files_gone.cpp
    tst_sinks.cpp
    tst_progress.cpp
    tst_terminal.cpp
    tst_members.cpp
    tst_out_of_resources.cpp
    tst_poison.cpp
    tst_producers.cpp
    tst_reshard.cpp
    tst_rows.cpp
    tst_scenario.cpp
    tst_source_identity.cpp
    tst_time_travel.cpp
    tst_user_operators.cpp)
# Of models that never come back, so of no use without LibTorch.
if(TARGET foreshard_predictor)
    list(APPEND FORESHARD_E2E_TESTS tst_endings.cpp tst_model_keys.cpp
        tst_model_operators.cpp        tst_predictor_service_faults.cpp)
endif()
foreach(source IN LISTS FORESHARD_E2E_TESTS)
    get_filename_component(test ${source} NAME_WE)
    fs_add_test(${test} SOURCES ${source} DEPENDS fs_e2e_support fs_engine_base TIMEOUT 600)
    add_dependencies(${test} foreshard)
    if(TARGET foreshard_predictor)
        add_dependencies(${test} foreshard_predictor)
    endif()
endforeach()

fs_add_python_tests()

# fs_run_serially(test function...)
# Moves functions that measure time to the entry TEST_serial, beside which no other test runs.
function(fs_run_serially test)
    get_test_property(${test} ENVIRONMENT environment)
    add_test(NAME ${test}_serial COMMAND ${CMAKE_BINARY_DIR}/tests/${test} ${ARGN})
    set_tests_properties(${test}_serial PROPERTIES RUN_SERIAL ON ENVIRONMENT "${environment}")
    fs_set_timeout(300 ${test}_serial)
    string(JOIN "," functions ${ARGN})
    set_property(TEST ${test} APPEND PROPERTY ENVIRONMENT FORESHARD_SERIAL_FUNCTIONS=${functions})
endfunction()

fs_run_serially(tst_figures rate_afterRecoveries_doesNotJump)
fs_run_serially(tst_hostile_senders engine_afterAnAttack_endsWithinFiveSecondsOfSigterm
    bigMessages_fromManyPeers_areBoundedAndTheirMemoryIsGivenBack)
# Its commands must arrive before a paced stream ends.
set_tests_properties(tst_time_travel PROPERTIES RUN_SERIAL ON)
# Their busy threads would starve other tests.
fs_run_serially(tst_busy_machine nodes_besideBusyThreads_areNotTakenForDead
    nodes_whenKilled_areStartedAgainBesideBusyThreads)

# What the console reads, without its window.
if(TARGET fs_app_links)
    fs_add_test(tst_directory_view ALONE SOURCES tst_directory_view.cpp
        DEPENDS fs_e2e_support fs_app_links TIMEOUT 600)
    add_dependencies(tst_directory_view foreshard)
    fs_add_test(tst_console_trouble ALONE SOURCES tst_console_trouble.cpp
        DEPENDS fs_e2e_support fs_app_links fs_ui TIMEOUT 600)
    add_dependencies(tst_console_trouble foreshard)
    set_tests_properties(tst_console_trouble PROPERTIES RUN_SERIAL ON) # it measures pauses
endif()

# Its reference is another program's.
target_link_libraries(tst_aggregates INTERFACE PkgConfig::SQLITE)

# It plays an engine itself, too.
target_link_libraries(tst_ctl INTERFACE fs_engine_env_zmq fs_engine_wire)
# And an attacker.
target_link_libraries(tst_hostile_senders INTERFACE fs_engine_env_zmq fs_engine_simulation)

# It plays another program.
target_link_libraries(tst_answers INTERFACE fs_engine_env_zmq)

# Not a test: `./dev soak MINUTES`.
add_executable(soak soak.cpp)
target_link_libraries(soak PRIVATE fs_common fs_qt_common fs_e2e_support)
set_target_properties(soak PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
add_dependencies(soak foreshard)

# Preloaded into the program by tst_disk_faults, so it must not bring a sanitizer of its own.
add_library(disk_faults MODULE disk_faults.cpp)
fs_omit_sanitizers(disk_faults)
target_link_libraries(disk_faults PRIVATE fs_common)
set_target_properties(disk_faults PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
add_dependencies(fs_e2e_support disk_faults)

# Not linked into the test: nothing but the module and this sees LibTorch.
if(TARGET foreshard_predictor)
    add_executable(model_maker model_maker.cpp)
    fs_omit_sanitizers(model_maker) # It runs only LibTorch, which leaks when it is linked.
    target_link_libraries(model_maker PRIVATE fs_common torch torch_cpu c10)
    set_target_properties(model_maker PROPERTIES
        RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
    add_dependencies(tst_endings model_maker)
    add_dependencies(tst_model_keys model_maker)
    add_dependencies(tst_model_operators model_maker)
    set_tests_properties(tst_predictor_service_faults PROPERTIES RUN_SERIAL ON)
    # Its training takes a minute of one core, and several beside other tests, so it starts first.
    set_tests_properties(tst_model_keys PROPERTIES COST 1500)
    fs_set_timeout(1500 tst_model_keys)
    if(NOT FORESHARD_SANITIZE) # The sanitizers' presets have a longer limit.
        set_property(TEST tst_model_keys APPEND PROPERTY ENVIRONMENT QTEST_FUNCTION_TIMEOUT=1200000)
    endif()
    fs_run_serially(tst_endings predictor_withAModelThatNeverAnswers_endsWhenAsked
        run_withAModelThatNeverAnswers_goesByTheMeasuredLoadAndEndsWhenAsked)
endif()
