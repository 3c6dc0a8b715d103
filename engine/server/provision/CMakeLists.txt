fs_add_module(server_provision
    SOURCES child_process.cpp exec_provisioner.cpp kubernetes_provisioner.cpp local_provisioner.cpp
        provisioner_spec.cpp provisioner_thread.cpp
    DEPENDS fs_engine_env_real
    PRIVATE_DEPENDS fs_engine_http nlohmann_json::nlohmann_json Threads::Threads)
