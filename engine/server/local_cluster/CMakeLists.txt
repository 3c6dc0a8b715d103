fs_add_module(server_local_cluster
    SOURCES launcher.cpp local_broker.cpp local_cluster.cpp local_folder.cpp local_login.cpp
        local_service.cpp readiness.cpp reserved_port.cpp
    DEPENDS fs_server_deploy fs_server_host fs_server_machine fs_server_provision)
