# Apart, so that the fuzzer need not link a machine.
fs_add_module(server_token SOURCES token.cpp DEPENDS fs_engine_cluster fs_engine_env_real)
fs_add_module(server_machine
    SOURCES blocking_calls.cpp cluster_client.cpp leader_admin.cpp machine_folder.cpp machine_node.cpp
        elastic_machine.cpp invitation_service.cpp log_service.cpp
        machine_setup.cpp checkpoint_upload.cpp take_over.cpp
    DEPENDS fs_server_config fs_server_seeding fs_server_host fs_server_monitor fs_server_provision fs_engine_cluster fs_engine_etcd
        fs_engine_cluster_nodes fs_engine_migration fs_server_token fs_engine_partition_coordinator)
