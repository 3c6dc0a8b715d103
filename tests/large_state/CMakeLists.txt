fs_add_test(tst_spill SOURCES tst_spill.cpp DEPENDS fs_engine_simulation TIMEOUT 300)
fs_add_python_tests()

fs_add_seeds(seeds_spill 6000001 6000002 6000004 --faults all,spill,plans,standby)
# A read error in the middle of a frame.
add_test(NAME seeds_spill_read_error COMMAND foreshard simulate --seed 26 --faults all,spill,plans,standby,savepoints)
set_tests_properties(seeds_spill_read_error PROPERTIES LABELS seeds)
fs_set_timeout(600 seeds_spill_read_error)
