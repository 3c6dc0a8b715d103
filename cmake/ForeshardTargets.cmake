# The two ways to declare code in this project: fs_add_module and fs_add_test.

include(${CMAKE_CURRENT_LIST_DIR}/ForeshardTestPrograms.cmake)

add_library(fs_common INTERFACE)
target_compile_options(fs_common INTERFACE
    -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wnon-virtual-dtor
    -Wold-style-cast -Woverloaded-virtual
    $<$<CXX_COMPILER_ID:Clang>:-Wthread-safety>
    $<$<BOOL:${FORESHARD_WERROR}>:-Werror>)
target_include_directories(fs_common INTERFACE ${CMAKE_SOURCE_DIR})

# Qt's keywords stay out of the way of other people's headers, and no text is made from bytes by accident.
add_library(fs_qt_common INTERFACE)
target_compile_definitions(fs_qt_common INTERFACE
    QT_NO_KEYWORDS QT_NO_CAST_FROM_ASCII QT_NO_CAST_TO_ASCII
    QT_NO_NARROWING_CONVERSIONS_IN_CONNECT QT_STRICT_ITERATORS)

# For folders without per-record work: in development builds, -Og compiles them about 30 % faster.
macro(fs_compile_quickly)
    add_compile_options($<$<CONFIG:RelWithDebInfo>:-Og>
        $<$<AND:$<CONFIG:RelWithDebInfo>,$<CXX_COMPILER_ID:GNU>>:-Wno-maybe-uninitialized>)
endmacro()

# fs_add_module(engine_base SOURCES a.cpp ... DEPENDS fs_x ... PRIVATE_DEPENDS lib ...)
# A static library fs_<name>; DEPENDS is the only way to see another folder.
function(fs_add_module name)
    cmake_parse_arguments(ARG "" "" "SOURCES;DEPENDS;PRIVATE_DEPENDS" ${ARGN})
    add_library(fs_${name} STATIC ${ARG_SOURCES})
    target_include_directories(fs_${name} PUBLIC ${CMAKE_SOURCE_DIR})
    target_link_libraries(fs_${name} PUBLIC ${ARG_DEPENDS} PRIVATE fs_common ${ARG_PRIVATE_DEPENDS})
endfunction()

# fs_add_test(tst_crc32c SOURCES tst_crc32c.cpp DEPENDS fs_engine_base [TIMEOUT 60] [ALONE])
# A Qt Test, run without a display. The tests of a folder share one program, and tests/NAME in the
# build folder is a link to it. ALONE gives a test a program of its own. Tests with a longer
# TIMEOUT start first, so that no long suite runs alone at the end.
function(fs_add_test name)
    cmake_parse_arguments(ARG "ALONE" "TIMEOUT" "SOURCES;DEPENDS" ${ARGN})
    if(NOT ARG_TIMEOUT)
        set(ARG_TIMEOUT 60)
    endif()
    if(ARG_ALONE)
        fs_add_test_program(${name} ${ARG_SOURCES})
    else()
        fs_add_test_objects(${name} ${ARG_SOURCES})
    endif()
    target_link_libraries(${name} PRIVATE fs_common fs_qt_common ${ARG_DEPENDS} Qt6::Test)
    target_compile_definitions(${name} PRIVATE
        FORESHARD_SOURCE_DIR="${CMAKE_SOURCE_DIR}" FORESHARD_BIN_DIR="${CMAKE_BINARY_DIR}/bin")
    # What is tested is optimised; a test's own code is compiled for longer than it runs.
    target_compile_options(${name} PRIVATE -Og $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
    add_test(NAME ${name} COMMAND ${CMAKE_BINARY_DIR}/tests/${name})
    set_tests_properties(${name} PROPERTIES TIMEOUT ${ARG_TIMEOUT} COST ${ARG_TIMEOUT}
        ENVIRONMENT "QT_QPA_PLATFORM=offscreen;OPENBLAS_NUM_THREADS=1;OMP_NUM_THREADS=1")
endfunction()

# fs_add_python_tests()
# Every tst_*.py of this folder, with the real program and the helpers of operators and connectors.
function(fs_add_python_tests)
    file(GLOB scripts CONFIGURE_DEPENDS tst_*.py)
    set(helpers ${PROJECT_SOURCE_DIR}/tests/operators:${PROJECT_SOURCE_DIR}/tests/connectors)
    foreach(script IN LISTS scripts)
        get_filename_component(test ${script} NAME_WE)
        add_test(NAME ${test} COMMAND python3 -B ${script} -v)
        set_tests_properties(${test} PROPERTIES TIMEOUT 600 COST 300 ENVIRONMENT
            "FORESHARD=$<TARGET_FILE:foreshard>;PYTHONPATH=${helpers};OPENBLAS_NUM_THREADS=1;OMP_NUM_THREADS=1")
    endforeach()
endfunction()

# fs_embed_text(target symbol file)
# `extern const std::string_view symbol` in namespace foreshard is the text of the file.
function(fs_embed_text target symbol file)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
    file(READ ${file} text)
    configure_file(${PROJECT_SOURCE_DIR}/cmake/embedded_text.cpp.in ${symbol}.cpp @ONLY)
    target_sources(${target} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${symbol}.cpp)
endfunction()
