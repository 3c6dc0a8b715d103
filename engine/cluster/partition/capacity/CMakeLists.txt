fs_compile_quickly()
fs_add_module(engine_partition_capacity
    SOURCES capacity_messages.cpp capacity_service.cpp demand_service.cpp job_demand.cpp machine_sizer.cpp
    DEPENDS fs_engine_partition_coordinator)
