# The console's jobs: their files, passwords, checks and processes.
fs_add_module(app_console_jobs
    SOURCES embedded_job.cpp job_checks.cpp job_directory.cpp job_log.cpp job_runner.cpp job_secrets.cpp
        job_store.cpp job_text.cpp job_versions.cpp local_jobs.cpp
    DEPENDS fs_app_links fs_app_settings
    PRIVATE_DEPENDS fs_server_sql fs_engine_drivers)
