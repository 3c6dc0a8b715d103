# What is done to a record, and what guards it.
fs_add_module(engine_operator
    SOURCES aggregate_frames.cpp aggregate_operator.cpp cost_meter.cpp distinct_sketch.cpp
        hang_watch.cpp item_operator.cpp operator_guard.cpp operator_layout.cpp operator_set.cpp
        quantile_sketch.cpp record_operators.cpp sorted_items.cpp stored_sum.cpp window_grid.cpp
        window_operators.cpp
    DEPENDS fs_engine_state fs_engine_env fs_engine_wire)

# Scripts and plug-ins: a target of their own, so that nothing else sees LuaJIT.
fs_add_module(engine_operator_user
    SOURCES lua_code.cpp lua_patterns.cpp pattern_matcher.cpp plugin_code.cpp user_code.cpp user_operator.cpp
    DEPENDS fs_engine_env fs_engine_wire
    PRIVATE_DEPENDS PkgConfig::LUAJIT PkgConfig::CRYPTO ${CMAKE_DL_LIBS})
target_include_directories(fs_engine_operator_user PRIVATE ${CMAKE_SOURCE_DIR}/resources/include)
fs_embed_text(fs_engine_operator_user kLuaSandbox ${CMAKE_CURRENT_SOURCE_DIR}/lua_sandbox.lua)
target_link_libraries(fs_engine_operator PRIVATE fs_engine_operator_user)
