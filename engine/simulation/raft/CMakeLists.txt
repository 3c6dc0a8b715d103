fs_add_module(engine_simulation_raft
    SOURCES raft_host.cpp raft_world.cpp
    DEPENDS fs_engine_consensus_core)
fs_keep_own_units(fs_engine_simulation_raft)
