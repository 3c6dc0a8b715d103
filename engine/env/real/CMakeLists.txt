fs_add_module(engine_env_real
    SOURCES
        cage.cpp
        compressed_file.cpp
        crash_handler.cpp
        endpoint_probe.cpp
        file_shrinker.cpp
        helper_thread.cpp
        last_words.cpp
        lock_probe.cpp
        mapped_witness.cpp
        peer_door.cpp
        posix_disk.cpp
        posix_file.cpp
        posix_file_tree.cpp
        posix_input.cpp
        posix_io.cpp
        process_stats.cpp
        side_thread.cpp
        strand_thread.cpp
        system_random.cpp
        write_times.cpp
        zmq_mailbox.cpp
        zmq_network.cpp
        zmq_receiver.cpp
        zmtp_check.cpp
    DEPENDS fs_engine_env fs_engine_model
    PRIVATE_DEPENDS cppzmq PkgConfig::SECCOMP PkgConfig::ZSTD Threads::Threads)
