# The state files of shards that exceed --state-memory.
fs_add_module(engine_spill
    SOURCES cold_tier.cpp merged_scan.cpp spill_store.cpp state_file.cpp state_manifest.cpp table_format.cpp
    DEPENDS fs_engine_env fs_engine_wire
    PRIVATE_DEPENDS ${CMAKE_DL_LIBS})

# The one target that sees RocksDB: a module opened at the first spill, never linked.
find_library(ROCKSDB_LIBRARY rocksdb REQUIRED)
add_library(foreshard_rocksdb MODULE rocksdb_tables.cpp)
target_include_directories(foreshard_rocksdb PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(foreshard_rocksdb PRIVATE fs_common ${ROCKSDB_LIBRARY})
add_dependencies(fs_engine_spill foreshard_rocksdb)
