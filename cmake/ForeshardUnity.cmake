# Replaces the sources of each target by the few translation units that units.py makes of them.
# Included when all targets are declared. Without FORESHARD_UNITY, only tests are combined.

find_program(PYTHON_PROGRAM python3 REQUIRED)
set(FORESHARD_UNITS ${CMAKE_BINARY_DIR}/units)
# Larger units shorten a full build, and lengthen the build after one edit.
set(FORESHARD_UNIT_SOURCES 24)
if(FORESHARD_SHARE_UNITS)
    set(FORESHARD_UNIT_SOURCES 40)
endif()
include(${CMAKE_CURRENT_LIST_DIR}/ForeshardSharedUnits.cmake)

# Sets `result` to the sources that units replace, as paths from the root.
function(fs_take_sources target result)
    set(taken "")
    get_target_property(directory ${target} SOURCE_DIR)
    get_target_property(sources ${target} SOURCES)
    get_target_property(automoc ${target} AUTOMOC)
    foreach(source IN LISTS sources)
        cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${directory} NORMALIZE)
        cmake_path(IS_PREFIX CMAKE_BINARY_DIR ${source} separate)
        foreach(property IN ITEMS SKIP_UNITY_BUILD_INCLUSION COMPILE_OPTIONS COMPILE_DEFINITIONS)
            get_source_file_property(value ${source} TARGET_DIRECTORY ${target} ${property})
            if(value)
                set(separate ON)
            endif()
        endforeach()
        # A test with AUTOMOC is a program of its own.
        if(separate OR NOT source MATCHES "\\.cpp$" OR (automoc AND target MATCHES "^tst_"))
            continue()
        endif()
        set_source_files_properties(${source} TARGET_DIRECTORY ${target} PROPERTIES HEADER_FILE_ONLY ON)
        cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${CMAKE_SOURCE_DIR})
        list(APPEND taken ${source})
    endforeach()
    set(${result} "${taken}" PARENT_SCOPE)
endfunction()

# The script that `units.py plan` writes calls this for each target.
function(fs_compile_as_units target units expensive_headers)
    list(TRANSFORM units PREPEND ${FORESHARD_UNITS}/)
    target_sources(${target} PRIVATE ${units})
    set_source_files_properties(${units} TARGET_DIRECTORY ${target} PROPERTIES GENERATED ON SKIP_AUTOGEN ON)
    # GCC takes an included source for a header.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
    set_target_properties(${target} PROPERTIES FS_EXPENSIVE_HEADERS "${expensive_headers}")
    add_dependencies(${target} fs_units)
    set_property(GLOBAL APPEND PROPERTY FS_UNITS ${units})
endfunction()

function(fs_use_units)
    set(listing "")
    set(inputs cmake/units.py cmake/source_scan.py)
    fs_compiled_targets(${CMAKE_SOURCE_DIR} targets)
    foreach(target IN LISTS targets)
        get_target_property(directory ${target} SOURCE_DIR)
        file(RELATIVE_PATH folder ${CMAKE_SOURCE_DIR} ${directory})
        if(folder MATCHES "^tests" OR (FORESHARD_UNITY AND folder MATCHES "^(app|engine|ui)"))
            fs_take_sources(${target} sources)
            if(sources)
                fs_choose_host(${target} ${folder} "${sources}" host)
                set_property(TARGET ${host} APPEND PROPERTY FS_UNIT_SOURCES ${sources})
                list(APPEND inputs ${sources})
            endif()
        endif()
    endforeach()
    foreach(target IN LISTS targets)
        get_target_property(sources ${target} FS_UNIT_SOURCES)
        if(sources)
            string(APPEND listing "${target};${sources}\n")
        endif()
    endforeach()
    file(WRITE ${FORESHARD_UNITS}/targets.txt "${listing}")
    set(script ${PYTHON_PROGRAM} -B cmake/units.py)
    execute_process(COMMAND ${script} plan ${FORESHARD_UNITS} ${FORESHARD_UNIT_SOURCES}
        WORKING_DIRECTORY ${CMAKE_SOURCE_DIR} COMMAND_ERROR_IS_FATAL ANY)
    add_custom_target(fs_units DEPENDS ${FORESHARD_UNITS}/written)
    include(${FORESHARD_UNITS}/units.cmake)
    get_property(units GLOBAL PROPERTY FS_UNITS)
    add_custom_command(OUTPUT ${FORESHARD_UNITS}/written BYPRODUCTS ${units}
        COMMAND ${script} write ${FORESHARD_UNITS}
        COMMAND ${CMAKE_COMMAND} -E touch ${FORESHARD_UNITS}/written
        DEPENDS ${inputs} ${FORESHARD_UNITS}/units.json
        WORKING_DIRECTORY ${CMAKE_SOURCE_DIR} COMMENT "Writing the translation units" VERBATIM)
endfunction()

fs_use_units()
