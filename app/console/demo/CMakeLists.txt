# The demo's story: a shop's evening peak, in this process or on a cluster.
fs_add_module(app_console_demo
    SOURCES demo_cluster.cpp demo_player.cpp demo_script.cpp shop_evening.cpp
    DEPENDS fs_app_links fs_server_local_cluster fs_app_settings)
