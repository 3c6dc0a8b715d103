# The tree of clusters and jobs, the welcome page, and the dialog that creates a cluster.
fs_add_module(ui_tree
    SOURCES entry_tree.cpp new_cluster_dialog.cpp new_cluster_form.cpp welcome_page.cpp
    DEPENDS fs_ui_start)
