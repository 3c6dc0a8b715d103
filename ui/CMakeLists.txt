# The console's widgets, one static target per folder, each after those it may see. They see model
# values only, never the engine.
fs_compile_quickly()
set(FORESHARD_UI_FOLDERS theme bridge models widgets inspector board timeline heatmap forecast
    overview cluster deploy views start tree workbench window)
foreach(folder IN LISTS FORESHARD_UI_FOLDERS)
    add_subdirectory(${folder})
endforeach()

# All of them, for those who show the whole window.
add_library(fs_ui INTERFACE)
target_link_libraries(fs_ui INTERFACE fs_ui_start fs_ui_window fs_ui_workbench)
