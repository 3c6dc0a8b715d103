# The sample, and the story of a shop's evening peak, in this process or on a cluster.
fs_add_module(app_console_demo
    SOURCES demo_cluster.cpp demo_player.cpp demo_script.cpp shop_evening.cpp
        sample_orders.cpp sample_player.cpp sample_script.cpp
    DEPENDS fs_app_links fs_server_local_cluster fs_app_settings)
