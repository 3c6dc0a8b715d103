fs_add_module(app_local_cluster
    SOURCES launcher.cpp local_broker.cpp local_cluster.cpp local_folder.cpp local_service.cpp
        readiness.cpp reserved_port.cpp
    DEPENDS fs_app_host fs_app_machine fs_app_provision)
