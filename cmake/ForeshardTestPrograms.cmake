# How fs_add_test() compiles and links a test.

# Absolute paths in the compiler's arguments would keep checkouts from sharing the compiler cache.
# units.py includes this header in the units that use its macros.
file(CONFIGURE OUTPUT ${FORESHARD_GENERATED}/tests/paths.h CONTENT [[
#define FORESHARD_SOURCE_DIR "@CMAKE_SOURCE_DIR@"
#define FORESHARD_BIN_DIR "@CMAKE_BINARY_DIR@/bin"
]])

function(fs_add_test_program name)
    add_executable(${name} ${ARGN})
    # moc 6.4 cannot parse libstdc++ 12's <concepts> when it comes before any Qt header; it needs nothing of it.
    set_target_properties(${name} PROPERTIES AUTOMOC ON AUTOMOC_MOC_OPTIONS "-D_GLIBCXX_CONCEPTS=1"
        RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
    target_compile_definitions(${name} PRIVATE
        FORESHARD_SOURCE_DIR="${CMAKE_SOURCE_DIR}" FORESHARD_BIN_DIR="${CMAKE_BINARY_DIR}/bin")
    # It is empty, since a test includes its own .moc.
    set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/${name}_autogen/mocs_compilation.cpp
        PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
endfunction()

# Adds the test to the program of its engine layer, or of its folder directly below tests/. The
# target NAME only carries the test's dependencies.
function(fs_add_shared_test name)
    file(RELATIVE_PATH folder ${CMAKE_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
    string(REGEX MATCH "^tests/(engine/)?[^/]+" folder ${folder})
    string(MAKE_C_IDENTIFIER ${folder} program)
    add_library(${name} INTERFACE)
    set_property(GLOBAL APPEND PROPERTY FS_TEST_PROGRAMS ${program})
    set_property(GLOBAL APPEND PROPERTY FS_TESTS_${program} ${name})
    foreach(source IN LISTS ARGN)
        cmake_path(ABSOLUTE_PATH source NORMALIZE)
        set_property(GLOBAL APPEND PROPERTY FS_SOURCES_${program} ${source})
    endforeach()
    set_target_properties(${name} PROPERTIES FS_TEST_SOURCE ${CMAKE_CURRENT_SOURCE_DIR}/${name}.cpp)
endfunction()

function(fs_link_shared_tests program)
    get_property(tests GLOBAL PROPERTY FS_TESTS_${program})
    get_property(sources GLOBAL PROPERTY FS_SOURCES_${program})
    list(REMOVE_DUPLICATES sources)
    list(TRANSFORM tests REPLACE ".+" " TEST(\\0)" OUTPUT_VARIABLE each)
    string(JOIN "" each ${each})
    set(main ${CMAKE_CURRENT_BINARY_DIR}/${program}_main.cpp)
    configure_file(${PROJECT_SOURCE_DIR}/cmake/test_main.cpp.in ${main} @ONLY)
    add_executable(${program} ${main} ${sources})
    target_link_libraries(${program} PRIVATE fs_common fs_qt_common fs_app_allocator ${tests} Qt6::Test)
    foreach(test IN LISTS tests)
        # moc reads the test alone, without the headers that AUTOMOC would have it parse.
        get_target_property(source ${test} FS_TEST_SOURCE)
        set(moc ${FORESHARD_GENERATED}/${test}.moc)
        add_custom_command(OUTPUT ${moc} DEPENDS ${source} VERBATIM
            COMMAND Qt6::moc --no-notes -DQT_NO_KEYWORDS -i ${source} -o ${moc})
        target_sources(${program} PRIVATE ${moc})
        set(link ${CMAKE_BINARY_DIR}/tests/${test})
        add_custom_command(TARGET ${program} POST_BUILD BYPRODUCTS ${link} VERBATIM
            COMMAND ln -sfr $<TARGET_FILE:${program}> ${link})
    endforeach()
endfunction()

# Called once, after the last fs_add_test().
function(fs_link_test_programs)
    get_property(programs GLOBAL PROPERTY FS_TEST_PROGRAMS)
    list(REMOVE_DUPLICATES programs)
    foreach(program IN LISTS programs)
        fs_link_shared_tests(${program})
    endforeach()
endfunction()
