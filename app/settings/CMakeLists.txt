# Apart, so that the fuzzer need not link an engine. toml++ is used as a header.
find_path(TOML_INCLUDE_DIR toml++/toml.h REQUIRED)
fs_add_module(app_config_text SOURCES config_text.cpp DEPENDS fs_engine_model)
# Engine options and configuration files, shared by the command line and the console.
fs_add_module(app_settings
    SOURCES config_file.cpp engine_flags.cpp
    DEPENDS fs_app_config_text fs_server_config fs_server_host CLI11::CLI11)
# The optimiser takes long over the templates of CLI11.
target_compile_options(fs_app_settings PRIVATE
    $<$<CONFIG:RelWithDebInfo>:-Og $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>>)
