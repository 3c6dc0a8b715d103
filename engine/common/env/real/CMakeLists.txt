fs_add_module(engine_env_real
    SOURCES
        cage.cpp
        cgroup_limits.cpp
        compressed_file.cpp
        crash_handler.cpp
        directory_owner.cpp
        file_shrinker.cpp
        helper_thread.cpp
        lock_probe.cpp
        mapped_witness.cpp
        posix_disk.cpp
        posix_file.cpp
        posix_file_tree.cpp
        posix_input.cpp
        posix_io.cpp
        private_file.cpp
        process_stats.cpp
        quota_strand.cpp
        secret_source.cpp
        side_thread.cpp
        strand_thread.cpp
        system_random.cpp
        whole_file.cpp
        worker_pool.cpp
        write_times.cpp
    DEPENDS fs_engine_env fs_engine_model
    PRIVATE_DEPENDS PkgConfig::SECCOMP PkgConfig::SODIUM PkgConfig::ZSTD Threads::Threads)
