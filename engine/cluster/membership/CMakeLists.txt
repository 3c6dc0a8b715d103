fs_compile_quickly()
fs_add_module(engine_cluster
    SOURCES audit_log.cpp edge_clock.cpp format_policy.cpp generation_change.cpp machine_door.cpp machine_table.cpp node_seats.cpp roster_core.cpp roster_keeper.cpp slowdown.cpp succession.cpp
        client_invitations.cpp warden_core.cpp
    DEPENDS fs_engine_control fs_engine_control_log fs_engine_consensus)
