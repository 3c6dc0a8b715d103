fs_add_module(engine_env_sim
    SOURCES faults.cpp process_disk.cpp sim_broker.cpp sim_disk.cpp sim_network.cpp sim_strand.cpp world.cpp
    DEPENDS fs_engine_env)
