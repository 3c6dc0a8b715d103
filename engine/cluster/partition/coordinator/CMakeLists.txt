fs_compile_quickly()
fs_add_module(engine_partition_coordinator
    SOURCES agent.cpp client_sessions.cpp cluster_numbers.cpp
        coordinator.cpp coordinator_core.cpp coordinator_view.cpp
        guest_core.cpp loss_board.cpp machine_wait.cpp partition_machine.cpp partition_placement.cpp
        service_network.cpp service_router.cpp
        worker_load.cpp worker_summary.cpp
    DEPENDS fs_engine_cluster)
