# The two ways to declare code in this project: fs_add_module and fs_add_test.

include(${CMAKE_CURRENT_LIST_DIR}/ForeshardTestPrograms.cmake)

add_library(fs_common INTERFACE)
target_compile_options(fs_common INTERFACE
    -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wnon-virtual-dtor
    -Wold-style-cast -Woverloaded-virtual
    $<$<CXX_COMPILER_ID:Clang>:-Wthread-safety>
    $<$<BOOL:${FORESHARD_WERROR}>:-Werror>)
target_include_directories(fs_common INTERFACE ${CMAKE_SOURCE_DIR} ${FORESHARD_GENERATED})

# Qt's keywords stay out of the way of other people's headers, and no text is made from bytes by accident.
add_library(fs_qt_common INTERFACE)
target_compile_definitions(fs_qt_common INTERFACE
    QT_NO_KEYWORDS QT_NO_CAST_FROM_ASCII QT_NO_CAST_TO_ASCII
    QT_NO_NARROWING_CONVERSIONS_IN_CONNECT QT_STRICT_ITERATORS
    QT_WARN_DEPRECATED_UP_TO=0x060400) # the oldest supported Qt lacks the newer replacements

# For folders without per-record work: in development builds, -Og compiles them about 30 % faster.
macro(fs_compile_quickly)
    add_compile_options($<$<CONFIG:RelWithDebInfo>:-Og>
        $<$<AND:$<CONFIG:RelWithDebInfo>,$<CXX_COMPILER_ID:GNU>>:-Wno-maybe-uninitialized>)
endmacro()

# The same for a target with per-record work, under FORESHARD_QUICK_BUILD. The other targets keep their
# command lines, so that a later full build does not compile them again.
function(fs_optimise_less target)
    get_target_property(options ${target} COMPILE_OPTIONS)
    if(NOT options MATCHES "-Og" AND NOT target MATCHES "^fs_(engine_base|precompiled_)")
        target_compile_options(${target} PRIVATE -Og $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
    endif()
endfunction()

# For a library that the quick build omits, or whose names clash: see ForeshardSharedUnits.cmake.
function(fs_keep_own_units target)
    set_target_properties(${target} PROPERTIES FS_OWN_UNITS ON)
endfunction()

# Runs moc on the headers of this folder that have Q_OBJECT. Unlike AUTOMOC, it does not have moc
# parse everything that they include, which takes a minute for the console.
function(fs_add_mocs target)
    file(GLOB_RECURSE headers RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.h)
    set(includes "")
    foreach(name IN LISTS headers)
        set(header ${CMAKE_CURRENT_SOURCE_DIR}/${name})
        file(STRINGS ${header} found REGEX "^ *Q_OBJECT")
        if(found)
            get_filename_component(name ${name} NAME)
            add_custom_command(OUTPUT ${name}.moc DEPENDS ${header} VERBATIM
                COMMAND Qt6::moc -DQT_NO_KEYWORDS ${header} -o ${name}.moc)
            target_sources(${target} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${name}.moc)
            string(APPEND includes "#include \"${name}.moc\"\n")
        endif()
    endforeach()
    if(includes)
        file(CONFIGURE OUTPUT mocs.cpp CONTENT "${includes}")
        target_sources(${target} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mocs.cpp)
    endif()
endfunction()

# fs_add_module(engine_base SOURCES a.cpp ... DEPENDS fs_x ... PRIVATE_DEPENDS lib ...)
# A static library fs_<name>; DEPENDS is the only way to see another folder.
function(fs_add_module name)
    cmake_parse_arguments(ARG "" "" "SOURCES;DEPENDS;PRIVATE_DEPENDS" ${ARGN})
    add_library(fs_${name} STATIC ${ARG_SOURCES})
    target_include_directories(fs_${name} PUBLIC ${CMAKE_SOURCE_DIR})
    target_link_libraries(fs_${name} PUBLIC ${ARG_DEPENDS} PRIVATE fs_common ${ARG_PRIVATE_DEPENDS})
    if(name MATCHES "^ui_")
        fs_add_mocs(fs_${name})
    endif()
endfunction()

# No test may ask the metadata service of a cloud instance.
set(FORESHARD_TEST_ENVIRONMENT OPENBLAS_NUM_THREADS=1 OMP_NUM_THREADS=1 AWS_EC2_METADATA_DISABLED=true)

# For a library that a test preloads, also into programs without a sanitizer.
function(fs_omit_sanitizers target)
    target_compile_options(${target} PRIVATE -fno-sanitize=all)
    target_link_options(${target} PRIVATE -fno-sanitize=all)
endfunction()

# fs_set_timeout(seconds test...)
function(fs_set_timeout seconds)
    if(FORESHARD_SANITIZE)
        math(EXPR seconds "10 * ${seconds}")
    endif()
    set_tests_properties(${ARGN} PROPERTIES TIMEOUT ${seconds})
endfunction()

# fs_add_test(tst_crc32c SOURCES tst_crc32c.cpp DEPENDS fs_engine_base [TIMEOUT 180] [ALONE])
# A Qt Test, run without a display. The tests of a layer share one program, and tests/NAME in the
# build folder is a link to it. ALONE gives a test a program of its own. Tests with a longer
# TIMEOUT start first, so that no long suite runs alone at the end.
function(fs_add_test name)
    cmake_parse_arguments(ARG "ALONE" "TIMEOUT" "SOURCES;DEPENDS" ${ARGN})
    if(NOT ARG_TIMEOUT)
        set(ARG_TIMEOUT 180)
    endif()
    if(ARG_ALONE)
        fs_add_test_program(${name} ${ARG_SOURCES})
        target_link_libraries(${name} PRIVATE fs_common fs_qt_common ${ARG_DEPENDS} Qt6::Test)
    else()
        fs_add_shared_test(${name} ${ARG_SOURCES})
        target_link_libraries(${name} INTERFACE ${ARG_DEPENDS})
    endif()
    add_test(NAME ${name} COMMAND ${CMAKE_BINARY_DIR}/tests/${name})
    fs_set_timeout(${ARG_TIMEOUT} ${name})
    set_tests_properties(${name} PROPERTIES COST ${ARG_TIMEOUT}
        ENVIRONMENT "QT_QPA_PLATFORM=offscreen;${FORESHARD_TEST_ENVIRONMENT}")
endfunction()

# fs_add_python_tests([INTERPRETER])
# Every tst_*.py of this folder and below it, with the real program and the shared helper modules.
function(fs_add_python_tests)
    set(python ${ARGN} python3)
    list(GET python 0 python)
    file(GLOB_RECURSE scripts CONFIGURE_DEPENDS tst_*.py)
    set(helpers ${PROJECT_SOURCE_DIR}/tests/operators:${PROJECT_SOURCE_DIR}/tests/connectors)
    string(APPEND helpers :${PROJECT_SOURCE_DIR}/tests/cluster:${PROJECT_SOURCE_DIR}/tests/interop)
    foreach(script IN LISTS scripts)
        get_filename_component(test ${script} NAME_WE)
        add_test(NAME ${test} COMMAND ${python} -B ${script} -v)
        fs_set_timeout(1800 ${test})
        set_tests_properties(${test} PROPERTIES COST 300 ENVIRONMENT
            "FORESHARD=$<TARGET_FILE:foreshard>;PYTHONPATH=${helpers};${FORESHARD_TEST_ENVIRONMENT}")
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

# Sets `result` to the libraries and programs of `directory` and of the folders below it.
function(fs_compiled_targets directory result)
    set(found "")
    get_directory_property(targets DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
    foreach(target IN LISTS targets)
        get_target_property(type ${target} TYPE)
        if(type MATCHES "STATIC_LIBRARY|MODULE_LIBRARY|EXECUTABLE")
            list(APPEND found ${target})
        endif()
    endforeach()
    get_directory_property(below DIRECTORY ${directory} SUBDIRECTORIES)
    foreach(one IN LISTS below)
        fs_compiled_targets(${one} more)
        list(APPEND found ${more})
    endforeach()
    set(${result} "${found}" PARENT_SCOPE)
endfunction()
