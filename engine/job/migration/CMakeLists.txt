fs_compile_quickly()
fs_add_module(engine_migration
    SOURCES box_conversion.cpp directory_conversion.cpp format1_directory.cpp format1_shard.cpp migration.cpp segment_writer.cpp
        sink_frames.cpp
    DEPENDS fs_engine_archive)
