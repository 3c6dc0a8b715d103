fs_add_module(engine_checkpoint SOURCES checkpoint_object.cpp checkpoint_store.cpp manifest_core.cpp row_files.cpp
    DEPENDS fs_engine_journal)
