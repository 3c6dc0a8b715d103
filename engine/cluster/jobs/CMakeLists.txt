# The catalog of a cluster, and the jobs that its statements have created.
fs_compile_quickly()
fs_add_module(engine_cluster_jobs
    SOURCES catalog_keeper.cpp job_catalog.cpp job_changer.cpp job_machine.cpp job_set.cpp
    DEPENDS fs_engine_partition_coordinator fs_engine_cluster_overview fs_engine_pipeline)
