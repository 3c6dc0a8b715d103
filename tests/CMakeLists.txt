# fs_add_seeds(name first last thorough_last [flags of simulate...])
# The seeds after `last` run only in `ctest -C thorough`.
function(fs_add_seeds name first last thorough_last)
    math(EXPR next "${last} + 1")
    add_test(NAME ${name} COMMAND foreshard simulate --seed ${first}..${last} ${ARGN})
    add_test(NAME ${name}_thorough CONFIGURATIONS thorough
        COMMAND foreshard simulate --seed ${next}..${thorough_last} ${ARGN})
    fs_set_timeout(1200 ${name} ${name}_thorough)
    set_tests_properties(${name} ${name}_thorough PROPERTIES COST 300 LABELS seeds)
endfunction()

# What is tested is optimised; a test's own code takes longer to compile than to run.
add_compile_options(-Og $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)

# Each folder below lists its own tests.
file(GLOB FORESHARD_TEST_FOLDERS CONFIGURE_DEPENDS LIST_DIRECTORIES false RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}
    */CMakeLists.txt */*/CMakeLists.txt */*/*/CMakeLists.txt */*/*/*/CMakeLists.txt)
foreach(list IN LISTS FORESHARD_TEST_FOLDERS)
    get_filename_component(folder ${list} DIRECTORY)
    add_subdirectory(${folder})
endforeach()
fs_link_test_programs()
