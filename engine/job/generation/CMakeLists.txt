# Divides the state of a savepoint among another number of partitions.
fs_add_module(engine_generation
    SOURCES fact_division.cpp generation.cpp saved_partition.cpp source_division.cpp state_division.cpp
    DEPENDS fs_engine_archive fs_engine_edge
    PRIVATE_DEPENDS fs_engine_broker_source fs_engine_node)
