fs_add_module(server_local_cluster
    SOURCES local_broker.cpp local_cluster.cpp local_folder.cpp local_login.cpp readiness.cpp
    DEPENDS fs_server_deploy fs_server_host fs_server_machine fs_server_services)
