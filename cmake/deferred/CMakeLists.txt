# The client libraries and their dependencies take much of the program's start-up time, and
# the tests start the program thousands of times. With FORESHARD_DEFER_LIBRARIES, each is loaded at
# its first call instead. Packages link them normally, so that dpkg finds their dependencies.

if(FORESHARD_DEFER_LIBRARIES AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    add_library(fs_deferred_loader STATIC loader.cpp)
    target_link_libraries(fs_deferred_loader PRIVATE ${CMAKE_DL_LIBS})
endif()

# fs_find_deferred_library(CURL libcurl)
# Like pkg_check_modules(), defines PkgConfig::CURL. The program may use only its functions, not its data.
function(fs_find_deferred_library name module)
    pkg_check_modules(${name} REQUIRED IMPORTED_TARGET GLOBAL ${module})
    if(NOT TARGET fs_deferred_loader)
        return()
    endif()
    list(GET ${name}_LINK_LIBRARIES 0 library)
    set(script ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/write_stubs.py)
    add_custom_command(OUTPUT ${module}_stubs.c DEPENDS ${script} ${library} VERBATIM
        COMMAND python3 -B ${script} ${library} ${module}_stubs.c)
    add_library(fs_deferred_${module} STATIC ${CMAKE_CURRENT_BINARY_DIR}/${module}_stubs.c)
    target_link_libraries(fs_deferred_${module} PRIVATE fs_deferred_loader)
    set_target_properties(PkgConfig::${name} PROPERTIES INTERFACE_LINK_LIBRARIES fs_deferred_${module})
endfunction()
