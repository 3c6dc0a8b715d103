fs_compile_quickly()
fs_add_module(partition_producers
    SOURCES producer_route.cpp
    DEPENDS fs_engine_partition_coordinator)
