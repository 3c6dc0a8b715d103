# Every translation unit instantiates the same standard templates again, which takes seconds. With
# FORESHARD_SHARE_UNITS, a library therefore also compiles the sources of its small neighbours: the
# libraries of the same layer with the same options. A neighbour keeps its name, and links its host.

# Sets `result` to a name that libraries have in common if they can share units, or to nothing.
function(fs_sharing_group target folder result)
    get_target_property(type ${target} TYPE)
    get_target_property(options ${target} COMPILE_OPTIONS)
    get_target_property(apart ${target} FS_OWN_UNITS)
    string(REGEX MATCH "^(engine/[^/]+|ui|app)" layer ${folder})
    if(folder MATCHES "^app/(console|links)")
        set(layer console)
    endif()
    string(MAKE_C_IDENTIFIER "${layer} ${options}" group)
    # Small programs link parts of `common`, and should not need the libraries of the rest.
    if(NOT type STREQUAL "STATIC_LIBRARY" OR apart OR layer MATCHES "^(engine/common)?$")
        set(group "")
    endif()
    set(${result} "${group}" PARENT_SCOPE)
endfunction()

# The two libraries then depend on each other, which mold resolves in any order.
function(fs_host_sources host guest)
    foreach(property IN ITEMS COMPILE_DEFINITIONS INCLUDE_DIRECTORIES)
        get_property(values TARGET ${guest} PROPERTY ${property})
        set_property(TARGET ${host} APPEND PROPERTY ${property} ${values})
    endforeach()
    get_property(libraries TARGET ${guest} PROPERTY LINK_LIBRARIES)
    list(REMOVE_ITEM libraries ${host})
    target_link_libraries(${host} PRIVATE ${guest} ${libraries})
    target_link_libraries(${guest} INTERFACE $<LINK_ONLY:${host}>)
    set_target_properties(${guest} PROPERTIES LINKER_LANGUAGE CXX)
endfunction()

# Sets `result` to the target that compiles these sources of `target`: the first library of its
# group whose unit has room for them, or else the target itself.
function(fs_choose_host target folder sources result)
    set(${result} ${target} PARENT_SCOPE)
    fs_sharing_group(${target} ${folder} group)
    if(NOT FORESHARD_SHARE_UNITS OR NOT MOLD_PROGRAM OR NOT group)
        return()
    endif()
    get_property(hosts GLOBAL PROPERTY FS_HOSTS_${group})
    foreach(host IN LISTS hosts)
        get_target_property(together ${host} FS_UNIT_SOURCES)
        list(APPEND together ${sources})
        list(LENGTH together count)
        if(count LESS_EQUAL FORESHARD_UNIT_SOURCES)
            fs_host_sources(${host} ${target})
            set(${result} ${host} PARENT_SCOPE)
            return()
        endif()
    endforeach()
    set_property(GLOBAL APPEND PROPERTY FS_HOSTS_${group} ${target})
endfunction()
