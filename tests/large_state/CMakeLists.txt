fs_add_test(tst_spill SOURCES tst_spill.cpp DEPENDS fs_engine_simulation TIMEOUT 300)
fs_add_python_tests()

add_test(NAME seeds_spill COMMAND foreshard simulate --seed 6000001..6000008 --faults all,spill,plans,standby)
set_tests_properties(seeds_spill PROPERTIES TIMEOUT 600 LABELS seeds)
