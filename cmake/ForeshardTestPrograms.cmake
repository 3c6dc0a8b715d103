# How fs_add_test() compiles and links a test.

# These stand in for Qt's headers in tests that share a program, and rename their main(). Defining
# `main` on the command line would invalidate the precompiled headers.
foreach(header IN ITEMS QTest QtTest)
    file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/test_include/${header}
        CONTENT "#include_next <${header}>\n#define main FORESHARD_TEST_MAIN\n")
endforeach()

function(fs_add_test_program name)
    add_executable(${name} ${ARGN})
    # moc 6.4 cannot parse libstdc++ 12's <concepts> when it comes before any Qt header; it needs nothing of it.
    set_target_properties(${name} PROPERTIES AUTOMOC ON AUTOMOC_MOC_OPTIONS "-D_GLIBCXX_CONCEPTS=1"
        RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
    # It is empty, since a test includes its own .moc.
    set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/${name}_autogen/mocs_compilation.cpp
        PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
endfunction()

# The test's main() gets the test's name. moc reads NAME.cpp alone, without the headers that
# AUTOMOC would have it parse.
function(fs_add_test_objects name)
    set(source ${CMAKE_CURRENT_SOURCE_DIR}/${name}.cpp)
    add_custom_command(OUTPUT ${name}.moc DEPENDS ${source} VERBATIM
        COMMAND Qt6::moc --no-notes -DQT_NO_KEYWORDS -i ${source} -o ${name}.moc)
    add_library(${name} OBJECT ${ARGN} ${CMAKE_CURRENT_BINARY_DIR}/${name}.moc)
    target_include_directories(${name} PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
    target_include_directories(${name} SYSTEM BEFORE PRIVATE ${CMAKE_BINARY_DIR}/test_include)
    target_compile_definitions(${name} PRIVATE FORESHARD_TEST_MAIN=main_${name})
    get_directory_property(earlier FS_TESTS)
    if(NOT earlier)
        cmake_language(DEFER CALL fs_link_folder_tests)
    endif()
    set_property(DIRECTORY APPEND PROPERTY FS_TESTS ${name})
endfunction()

# Runs at the end of a folder that has tests.
function(fs_link_folder_tests)
    get_directory_property(tests FS_TESTS)
    file(RELATIVE_PATH folder ${CMAKE_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
    string(MAKE_C_IDENTIFIER ${folder} program)
    list(TRANSFORM tests REPLACE ".+" " TEST(\\0)" OUTPUT_VARIABLE each)
    string(JOIN "" each ${each})
    configure_file(${PROJECT_SOURCE_DIR}/cmake/test_main.cpp.in test_main.cpp @ONLY)
    add_executable(${program} ${CMAKE_CURRENT_BINARY_DIR}/test_main.cpp)
    target_link_libraries(${program} PRIVATE ${tests})
    foreach(test IN LISTS tests)
        set(link ${CMAKE_BINARY_DIR}/tests/${test})
        add_custom_command(TARGET ${program} POST_BUILD BYPRODUCTS ${link} VERBATIM
            COMMAND ln -sfr $<TARGET_FILE:${program}> ${link})
    endforeach()
endfunction()
