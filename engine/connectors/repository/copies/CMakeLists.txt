# Needs no client library, so that the simulation can use it.
fs_compile_quickly()
fs_add_module(repository_copies
    SOURCES copied_repository.cpp
    DEPENDS fs_engine_env fs_engine_source)
