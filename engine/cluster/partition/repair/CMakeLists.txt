fs_compile_quickly()
fs_add_module(partition_repair
    SOURCES log_repair.cpp repair_driver.cpp
    DEPENDS fs_engine_checkpoint fs_engine_partition_coordinator fs_partition_log fs_repository_copies)
