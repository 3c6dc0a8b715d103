# Half of a build would go into reading the same headers again and again. Included when all targets
# are declared: each gets the largest set of headers that it includes. A target to which a library
# adds flags of its own reads the headers as ever, and so do some presets: a missing
# #include shows in those.

# Each set also exists for -Og, as NAME_quick: after a header with `#pragma GCC pop_options`, such as
# <immintrin.h>, GCC would optimise the rest of a unit at the level of the precompiled headers.
function(fs_precompile name)
    cmake_parse_arguments(ARG "" "" "HEADERS;DEPENDS" ${ARGN})
    file(CONFIGURE OUTPUT precompiled.cpp CONTENT "")
    foreach(target IN ITEMS fs_precompiled_${name} fs_precompiled_${name}_quick)
        add_library(${target} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/precompiled.cpp)
        target_link_libraries(${target} PRIVATE fs_common ${ARG_DEPENDS})
        target_compile_options(${target} PRIVATE -pthread)
        target_precompile_headers(${target} PRIVATE <algorithm> <array> <atomic> <charconv> <chrono>
            <cmath> <deque> <filesystem> <functional> <map> <memory> <mutex> <optional> <set> <span> <string>
            <thread> <variant> <vector> <engine/common/base/result.h> <engine/common/base/time.h> ${ARG_HEADERS})
    endforeach()
    target_compile_options(fs_precompiled_${name}_quick PRIVATE -Og)
endfunction()

fs_precompile(base)
fs_precompile(model HEADERS <engine/common/model/message.h>)
fs_precompile(engine HEADERS <engine/job/assembly/engine_parts.h>)
if(TARGET Qt6::Core)
    fs_precompile(qt HEADERS <QtCore> <engine/common/model/message.h> DEPENDS fs_qt_common Qt6::Core)
endif()
if(TARGET Qt6::Widgets)
    fs_precompile(widgets HEADERS <QtCore> <QApplication> <QBoxLayout> <QKeyEvent> <QLabel> <QPainter>
        <QTableView> <engine/common/model/command.h> <engine/common/model/status/snapshot.h> DEPENDS fs_qt_common Qt6::Widgets)
endif()

# Sets `result` to the set for a target; to nothing when there is none.
function(fs_precompiled_for target result)
    get_target_property(type ${target} TYPE)
    get_target_property(libraries ${target} LINK_LIBRARIES)
    get_target_property(expensive ${target} FS_EXPENSIVE_HEADERS) # found by units.py
    if(type STREQUAL "MODULE_LIBRARY" OR NOT "fs_common" IN_LIST libraries OR "torch" IN_LIST libraries
            OR target MATCHES "^example_")
        set(name "")
    elseif(TARGET Qt6::Widgets AND "${target};${libraries}" MATCHES "fs_ui|tests_ui|fs_app_links|fs_scripted_link")
        set(name widgets)
    elseif(libraries MATCHES "Qt6::|fs_qt_common")
        set(name qt)
    elseif(expensive)
        list(GET expensive 0 name)
    else()
        set(name base)
    endif()
    set(${result} "${name}" PARENT_SCOPE)
endfunction()

fs_compiled_targets(${CMAKE_SOURCE_DIR} FORESHARD_TARGETS)
foreach(target IN LISTS FORESHARD_TARGETS)
    if(FORESHARD_QUICK_BUILD)
        fs_optimise_less(${target})
    endif()
    fs_precompiled_for(${target} headers)
    if(headers)
        get_target_property(options ${target} COMPILE_OPTIONS)
        if(options MATCHES "-Og")
            string(APPEND headers _quick)
        endif()
        target_precompile_headers(${target} REUSE_FROM fs_precompiled_${headers})
        # The compiler takes them only with the flags that they were made with.
        target_compile_options(${target} PRIVATE -fPIC -pthread)
        # GCC 12 says these of std::string's move when, and only when, that is precompiled.
        target_compile_options(${target} PRIVATE
            $<$<CXX_COMPILER_ID:GNU>:-Wno-array-bounds -Wno-stringop-overflow -Wno-stringop-overread>)
        # Loading them would take longer than compiling these tiny sources.
        get_target_property(sources ${target} SOURCES)
        list(FILTER sources INCLUDE REGEX "/(k[A-Z][A-Za-z]*|tests_[a-z0-9_]*_main)\\.cpp$")
        set_source_files_properties(${sources} ${CMAKE_SOURCE_DIR}/app/allocator.cpp
            TARGET_DIRECTORY ${target} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
    endif()
endforeach()
