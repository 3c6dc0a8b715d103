# Pure: which shard a record belongs to.
fs_add_module(engine_sharding SOURCES route_changes.cpp sharder.cpp
    DEPENDS fs_engine_model)
