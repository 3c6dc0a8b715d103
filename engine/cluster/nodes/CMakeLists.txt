fs_compile_quickly()
fs_add_module(engine_cluster_nodes
    SOURCES guest_link.cpp guest_requests.cpp hosted_node.cpp owner_nodes.cpp worker_nodes.cpp
    DEPENDS fs_engine_node fs_engine_partition_coordinator)
