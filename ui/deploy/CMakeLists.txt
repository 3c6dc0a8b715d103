# Changing the job of a cluster, and the versions of any job.
fs_add_module(ui_deploy
    SOURCES cluster_job.cpp deploy_dialog.cpp deploy_texts.cpp job_panels.cpp line_diff.cpp versions_view.cpp
    DEPENDS fs_ui_widgets)
