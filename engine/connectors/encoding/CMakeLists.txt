# Avro and Protobuf messages as JSON, and the value encodings that they share with Debezium.
fs_add_module(engine_encoding SOURCES json_document.cpp logical_values.cpp
    DEPENDS fs_engine_model
    PRIVATE_DEPENDS PkgConfig::SIMDJSON PkgConfig::SODIUM)
pkg_check_modules(PROTOBUF REQUIRED IMPORTED_TARGET GLOBAL protobuf)
fs_add_module(engine_encoding_messages
    SOURCES avro_defaults.cpp avro_reader.cpp avro_resolution.cpp avro_schema.cpp
        protobuf_editions.cpp protobuf_imports.cpp protobuf_reader.cpp protobuf_schema.cpp
    DEPENDS fs_engine_encoding
    PRIVATE_DEPENDS PkgConfig::PROTOBUF)
