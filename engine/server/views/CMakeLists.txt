# Keeps copies of a running job's views, in its process or on another machine.
fs_add_module(server_views
    SOURCES view_definitions.cpp
        view_feed.cpp view_follower.cpp view_messages.cpp view_replicas.cpp
    DEPENDS fs_engine_adhoc fs_engine_archive fs_engine_env_real)
