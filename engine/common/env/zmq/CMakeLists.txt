fs_add_module(engine_env_zmq
    SOURCES curve_guard.cpp endpoint_probe.cpp key_folder.cpp last_words.cpp peer_door.cpp
        zmq_mailbox.cpp zmq_network.cpp zmq_receiver.cpp zmtp_check.cpp
    DEPENDS fs_engine_env_real
    PRIVATE_DEPENDS cppzmq PkgConfig::SODIUM Threads::Threads)
