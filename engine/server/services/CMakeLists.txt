# Processes that outlive the command that starts them, and the private broker.
fs_add_module(server_services
    SOURCES broker_certificate.cpp launcher.cpp local_service.cpp nats_server.cpp
        private_broker.cpp reserved_port.cpp sync_responder.cpp
    DEPENDS fs_engine_model fs_server_provision
    PRIVATE_DEPENDS fs_engine_broker fs_engine_env_zmq fs_server_tables PkgConfig::CRYPTO
        PkgConfig::NATS)
