fs_compile_quickly()
fs_add_module(engine_repository
    SOURCES folder_store.cpp jetstream_store.cpp open_repository.cpp s3_signature.cpp s3_store.cpp store_pool.cpp
        s3_address.cpp s3_connection.cpp s3_credentials.cpp s3_reply.cpp s3_upload.cpp
        aws_config.cpp aws_http_client.cpp aws_provider.cpp aws_temporary_keys.cpp
        local_file_storage.cpp s3_file_storage.cpp
    DEPENDS fs_engine_env
    PRIVATE_DEPENDS fs_engine_broker fs_engine_env_real fs_engine_source fs_engine_wire fs_engine_http PkgConfig::NATS PkgConfig::SODIUM
        PkgConfig::CRYPTO nlohmann_json::nlohmann_json)
