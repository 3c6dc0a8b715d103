# Help texts, completion scripts and manual pages, made of a command line's own tables.
fs_add_module(app_manual SOURCES command_page.cpp completion.cpp help_groups.cpp help_text.cpp manual_page.cpp
    DEPENDS fs_engine_base)
