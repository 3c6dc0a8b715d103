# Each folder below lists its own tests.
file(GLOB FORESHARD_TEST_FOLDERS CONFIGURE_DEPENDS LIST_DIRECTORIES false RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}
    */CMakeLists.txt */*/CMakeLists.txt */*/*/CMakeLists.txt */*/*/*/CMakeLists.txt)
foreach(list IN LISTS FORESHARD_TEST_FOLDERS)
    get_filename_component(folder ${list} DIRECTORY)
    add_subdirectory(${folder})
endforeach()
