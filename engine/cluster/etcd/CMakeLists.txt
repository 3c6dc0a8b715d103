fs_compile_quickly()
fs_add_module(engine_etcd
    SOURCES etcd_client.cpp etcd_layout.cpp etcd_lease.cpp etcd_member.cpp etcd_store.cpp etcd_uri.cpp
        etcd_login.cpp etcd_probe.cpp etcd_refusal.cpp etcd_seed.cpp etcd_worker.cpp
    DEPENDS fs_engine_control_log fs_engine_http
    PRIVATE_DEPENDS fs_engine_env_real PkgConfig::SODIUM nlohmann_json::nlohmann_json
        Threads::Threads)
