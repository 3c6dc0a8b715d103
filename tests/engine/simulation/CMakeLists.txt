fs_add_seeds(seeds_100001 100001 100010 100500)
fs_add_seeds(seeds_operators 1 11 100 --faults all,operators,pieces,plans,standby)
fs_add_seeds(seeds_machines 1 5 40 --faults all,machines,plans,standby)
# Seed 122 once failed.
fs_add_seeds(seeds_machines_members 122 125 131 --faults all,machines,plans,standby,members,operators,pieces)
fs_add_seeds(seeds_savepoints 1 4 20 --faults all,savepoints,members,standby,operators)
add_test(NAME seed_as_of_between_a_split_and_the_end_of_its_parent
    COMMAND foreshard simulate --seed 711248 --faults all,operators)
add_test(NAME seed_kill_with_a_slow_append_to_a_file_that_was_opened_again
    COMMAND foreshard simulate --seed 712989 --faults all,operators,pieces,plans,standby,members)
add_test(NAME seed_windows_closed_again_by_a_shard_that_went_back_across_two_splits
    COMMAND foreshard simulate --seed 813489 --faults all,operators)
add_test(NAME seed_several_blocks_of_short_frames_pass_the_backlog_limit
    COMMAND foreshard simulate --seed 5102397 --faults all,operators)
add_test(NAME seed_blocks_of_short_records_keep_the_backlog_limit
    COMMAND foreshard simulate --seed 92008488)
add_test(NAME seed_resumed_pipe_skips_its_stored_part_without_idling
    COMMAND foreshard simulate --seed 92005068)
add_test(NAME seed_partition_without_old_rows_waits_for_the_emptied_table
    COMMAND foreshard simulate --seed 1703 --faults changes)
add_test(NAME seed_split_without_a_sink_survives_a_lost_confirmation
    COMMAND foreshard simulate --seed 94000007)
add_test(NAME seed_handover_after_a_lost_tail
    COMMAND foreshard simulate --seed 95000080 --faults lost-tails)
add_test(NAME seed_handover_after_lost_outputs
    COMMAND foreshard simulate --seed 95001074 --faults lost-tails)
add_test(NAME seed_of_a_large_cluster
    COMMAND foreshard simulate --seed 1 --nodes 10 --shards 200 --plans 100)
add_test(NAME seed_of_a_large_cluster_with_eight_edges
    COMMAND foreshard simulate --nodes 10 --shards 200 --edges 8 --plans 100)
add_test(NAME seed_of_a_cluster_whose_majority_needs_every_edge
    COMMAND foreshard simulate --seed 1..3 --nodes 3 --shards 12 --edges 2 --plans 20 --json)
add_test(NAME simulate_refuses_more_edges_than_a_cluster_may_have
    COMMAND foreshard simulate --nodes 3 --shards 12 --edges 10)
set_tests_properties(simulate_refuses_more_edges_than_a_cluster_may_have
    PROPERTIES PASS_REGULAR_EXPRESSION "use 1 to 9 --edges")
fs_add_python_tests()

fs_add_test(tst_simulation SOURCES tst_simulation.cpp DEPENDS fs_engine_simulation TIMEOUT 900)
fs_add_test(tst_message_text SOURCES tst_message_text.cpp DEPENDS fs_engine_simulation)
fs_add_test(tst_memory_checker SOURCES tst_memory_checker.cpp DEPENDS fs_engine_simulation)
fs_add_test(tst_damage SOURCES tst_damage.cpp DEPENDS fs_engine_simulation TIMEOUT 1200)
# A thorough run starts 100,000 engines. Returning their memory to the system would take a quarter longer.
set_property(TEST tst_damage APPEND PROPERTY ENVIRONMENT
    GLIBC_TUNABLES=glibc.malloc.trim_threshold=268435456:glibc.malloc.mmap_threshold=33554432)
fs_add_test(tst_rehearsal SOURCES tst_rehearsal.cpp DEPENDS fs_engine_simulation TIMEOUT 900)
