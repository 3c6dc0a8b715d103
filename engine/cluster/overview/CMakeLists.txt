fs_compile_quickly()
fs_add_module(engine_cluster_overview
    SOURCES command_relay.cpp command_routes.cpp event_log.cpp machine_loss.cpp overview_service.cpp
        partition_details.cpp
        cluster_plan.cpp command_dispatch.cpp command_journal.cpp drill_driver.cpp plan_driver.cpp
    DEPENDS fs_engine_partition_coordinator)
