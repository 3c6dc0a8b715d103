# The SQL workbench: the catalog, the editor with its form, and the rows of queries.
fs_add_module(ui_workbench
    SOURCES catalog_dialog.cpp catalog_panel.cpp cluster_statements.cpp connector_list.cpp editor_panel.cpp flag_panel.cpp
        output_panel.cpp query_form.cpp query_recipe.cpp query_texts.cpp settings_panel.cpp
        connector_address.cpp connector_row.cpp sql_editor.cpp sql_highlighter.cpp sql_statements.cpp
        sql_tokens.cpp unsaved_work.cpp workbench.cpp
    DEPENDS fs_ui_start)
