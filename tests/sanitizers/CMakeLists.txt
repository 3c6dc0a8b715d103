# Linked into each program that GCC builds with ASan and UBSan.
add_library(fs_sanitizer_globals STATIC globals.cpp)
set_source_files_properties(globals.cpp PROPERTIES COMPILE_OPTIONS "-O2;-fno-sanitize=all")
set_property(TARGET fs_sanitizer_globals PROPERTY INTERFACE_LINK_LIBRARIES "")
target_link_options(fs_sanitizer_globals INTERFACE
    LINKER:--wrap=__asan_register_globals,--wrap=__asan_unregister_globals)

# Linked into each program that is built with ThreadSanitizer.
add_library(fs_sanitizer_threads STATIC c11_threads.cpp)
set_property(TARGET fs_sanitizer_threads PROPERTY INTERFACE_LINK_LIBRARIES "")
set_source_files_properties(c11_threads.cpp PROPERTIES
    COMPILE_OPTIONS "-fvisibility=default;-fno-sanitize=all")
target_link_options(fs_sanitizer_threads INTERFACE LINKER:--undefined=thrd_create)

# Each planted bug must be reported, or a run without reports would prove nothing.
add_executable(planted_bugs planted_bugs.cpp)
target_link_libraries(planted_bugs PRIVATE fs_common Threads::Threads)

function(fs_expect_report sanitizer bug report)
    if(FORESHARD_SANITIZE MATCHES ${sanitizer})
        add_test(NAME planted_${bug} COMMAND planted_bugs ${bug})
        set(options ASAN UBSAN TSAN)
        list(TRANSFORM options APPEND "_OPTIONS=string_append: log_exe_name=0 log_path=stderr")
        set_tests_properties(planted_${bug} PROPERTIES PASS_REGULAR_EXPRESSION "${report}"
            ENVIRONMENT_MODIFICATION "${options}")
    endif()
endfunction()

fs_expect_report(address leak "detected memory leaks")
fs_expect_report(address global_overflow "global-buffer-overflow")
fs_expect_report(undefined integer_overflow "signed integer overflow")
fs_expect_report(thread race "data race")
