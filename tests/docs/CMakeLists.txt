# The links of all Markdown pages, and the commands of the README and the tutorial.
if(NOT TARGET foreshard)
    return()
endif()
fs_add_python_tests()

add_executable(list_codes list_codes.cpp)
target_link_libraries(list_codes PRIVATE fs_common fs_engine_model nlohmann_json::nlohmann_json)
