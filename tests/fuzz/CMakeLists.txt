# The targets are tests with any compiler, and libFuzzer programs with clang (preset `fuzz`).
add_library(fs_fuzz_targets STATIC fuzz_target.cpp message_targets.cpp mutator.cpp store_targets.cpp text_targets.cpp
    wire_targets.cpp)
target_link_libraries(fs_fuzz_targets
    PUBLIC fs_engine_wire
    PRIVATE fs_common fs_engine_archive fs_engine_box fs_engine_checkpoint fs_engine_cluster fs_engine_control_log fs_engine_correlation
        fs_engine_encoding_messages fs_engine_source fs_engine_node fs_engine_predict CLI11::CLI11)

add_executable(fuzz_corpus fuzz_corpus.cpp)
target_link_libraries(fuzz_corpus PRIVATE fs_common fs_fuzz_targets)

if(FORESHARD_FUZZ)
    add_executable(fuzz fuzz_main.cpp)
    target_link_libraries(fuzz PRIVATE fs_common fs_fuzz_targets)
    target_link_options(fuzz PRIVATE -fsanitize=fuzzer)
else()
    fs_add_test(tst_fuzz_targets SOURCES tst_fuzz_targets.cpp DEPENDS fs_fuzz_targets TIMEOUT 300)
endif()
