# The console's clusters: those on this computer, invitations, and the state of connections.
fs_add_module(app_console_clusters
    SOURCES connection_test.cpp connections.cpp local_clusters.cpp local_machines.cpp
        status_poller.cpp
    DEPENDS fs_server_local_cluster fs_ui_bridge)
