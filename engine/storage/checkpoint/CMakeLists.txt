fs_add_module(engine_checkpoint SOURCES checkpoint_object.cpp checkpoint_store.cpp compressed_objects.cpp manifest_core.cpp row_files.cpp
        state_file_collector.cpp state_files.cpp
    DEPENDS fs_engine_journal fs_engine_spill
    PRIVATE_DEPENDS PkgConfig::ZSTD)
