# Half of a build would go into reading the same headers again and again. Included when all targets
# are declared: each gets the largest set of headers that it may see. A target to which a library
# adds flags of its own reads the headers as ever, and so do all presets but `dev`: a missing
# #include shows in those.

function(fs_precompile name)
    cmake_parse_arguments(ARG "" "" "HEADERS;DEPENDS" ${ARGN})
    file(CONFIGURE OUTPUT precompiled.cpp CONTENT "")
    set(target fs_precompiled_${name})
    add_library(${target} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/precompiled.cpp)
    target_link_libraries(${target} PRIVATE fs_common ${ARG_DEPENDS})
    target_compile_options(${target} PRIVATE -pthread)
    target_precompile_headers(${target} PRIVATE <algorithm> <array> <atomic> <charconv> <chrono>
        <cmath> <deque> <functional> <map> <memory> <optional> <set> <span> <string> <variant>
        <vector> <engine/common/base/result.h> <engine/common/base/time.h> ${ARG_HEADERS})
endfunction()

fs_precompile(base)
fs_precompile(model HEADERS <engine/common/model/message.h>)
fs_precompile(control HEADERS <engine/control/view/control_view.h>)
fs_precompile(engine HEADERS <engine/job/assembly/engine_parts.h>)
if(TARGET Qt6::Core)
    fs_precompile(qt HEADERS <QtCore> DEPENDS fs_qt_common Qt6::Core)
    fs_precompile(qt_model HEADERS <QtCore> <engine/common/model/message.h> DEPENDS fs_qt_common Qt6::Core)
    fs_precompile(qt_control HEADERS <QtCore> <engine/control/view/control_view.h>
        DEPENDS fs_qt_common Qt6::Core)
endif()
if(TARGET Qt6::Widgets)
    fs_precompile(widgets HEADERS <QtCore> <QApplication> <QBoxLayout> <QKeyEvent> <QLabel> <QPainter>
        <QTableView> <engine/common/model/command.h> <engine/common/model/snapshot.h> DEPENDS fs_qt_common Qt6::Widgets)
endif()

# Sets `result` to the set for a target of `folder`; to nothing when there is none.
function(fs_precompiled_for target folder result)
    get_target_property(type ${target} TYPE)
    get_target_property(libraries ${target} LINK_LIBRARIES)
    if(NOT (type MATCHES "STATIC_LIBRARY|EXECUTABLE" OR target MATCHES "^tst_")
            OR NOT "fs_common" IN_LIST libraries)
        set(name "")
    elseif(folder MATCHES "^ui/" OR libraries MATCHES "fs_ui|fs_app_links|fs_scripted_link")
        set(name widgets)
    elseif(libraries MATCHES "Qt6::")
        if(folder MATCHES "^tests/engine/(control|control/(plans|shards|view)|simulation)$")
            set(name qt_control)
        elseif(folder MATCHES "^tests/engine/" AND NOT folder MATCHES "/(base|env|format|operator|source)")
            set(name qt_model)
        else()
            set(name qt)
        endif()
    elseif(folder MATCHES "^(app/(bench|cli|host|machine|monitor|settings)|engine/(job/assembly|simulation))$")
        set(name engine)
    elseif(folder STREQUAL "engine/control")
        set(name control)
    elseif(folder MATCHES "^(app/manual|engine/[a-z]+/(base|broker|env|expression|format|model|operator|repository|source|state))")
        set(name base)
    elseif(folder MATCHES "^(app/report|engine/)")
        set(name model)
    endif()
    set(${result} "${name}" PARENT_SCOPE)
endfunction()

function(fs_use_precompiled directory)
    file(RELATIVE_PATH folder ${CMAKE_SOURCE_DIR} ${directory})
    get_directory_property(targets DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
    foreach(target IN LISTS targets)
        fs_precompiled_for(${target} "${folder}" headers)
        if(headers)
            target_precompile_headers(${target} REUSE_FROM fs_precompiled_${headers})
            # The compiler takes them only with the flags that they were made with.
            target_compile_options(${target} PRIVATE -fPIC -pthread)
            # GCC 12 says these of std::string's move when, and only when, that is precompiled.
            target_compile_options(${target} PRIVATE
                $<$<CXX_COMPILER_ID:GNU>:-Wno-array-bounds -Wno-stringop-overflow -Wno-stringop-overread>)
        endif()
    endforeach()
    get_directory_property(below DIRECTORY ${directory} SUBDIRECTORIES)
    foreach(one IN LISTS below)
        fs_use_precompiled(${one})
    endforeach()
endfunction()

fs_use_precompiled(${CMAKE_SOURCE_DIR})
