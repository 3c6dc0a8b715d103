# The plan and the transport of the shuffle between partitions.
fs_compile_quickly()
fs_add_module(engine_partition_shuffle
    SOURCES inbox.cpp outbox.cpp parcel.cpp partition_plan.cpp partitioned_job.cpp shuffle_link.cpp
        parcel_order.cpp parcel_stamp.cpp shuffle_progress.cpp
    DEPENDS fs_engine_env fs_engine_source fs_engine_pipeline_operators fs_engine_pipeline_table
    PRIVATE_DEPENDS PkgConfig::LZ4)
