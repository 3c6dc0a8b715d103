# What the readers of Avro, Protobuf and Debezium messages share.
fs_add_module(engine_encoding SOURCES json_document.cpp logical_values.cpp
    DEPENDS fs_engine_model
    PRIVATE_DEPENDS PkgConfig::SIMDJSON PkgConfig::SODIUM)
