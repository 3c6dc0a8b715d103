# The SQL compiler: parser, binder and planner.
find_library(PG_QUERY_LIBRARY pg_query REQUIRED)
fs_compile_quickly()
fs_add_module(engine_sql
    SOURCES binding/bind_expression.cpp binding/bind_from.cpp binding/bind_query.cpp binding/bind_sets.cpp binding/bind_statement.cpp
        binding/bind_type.cpp binding/bind_where.cpp binding/bind_windows.cpp planning/branch.cpp planning/build_stages.cpp catalog.cpp
        planning/change_rules.cpp planning/choose_join.cpp planning/choose_operators.cpp planning/clock_filter.cpp functions/collecting_calls.cpp
        compile.cpp compile_query.cpp binding/decorrelate.cpp planning/follow_clock.cpp job_zone.cpp stored_zone.cpp
        dialect.cpp explain.cpp planning/fuse_stages.cpp graph.cpp binding/grouping_sets.cpp planning/needed_columns.cpp
        planning/order_joins.cpp problem.cpp planning/push_filters.cpp functions/query_calls.cpp binding/relation.cpp functions/sql_function.cpp
        binding/subquery.cpp supported_syntax.cpp syntax.cpp binding/table_definition.cpp binding/terms.cpp planning/timeline.cpp
        binding/parameter_types.cpp tokens.cpp
        binding/bind_call.cpp functions/postgres_aggregates.cpp functions/postgres_calls.cpp
        functions/postgres_casts.cpp functions/postgres_times.cpp
        binding/bind_nested.cpp binding/nested_types.cpp functions/postgres_arrays.cpp
        functions/foreign_calls.cpp functions/foreign_comparisons.cpp planning/place_functions.cpp
        binding/flat_rows.cpp planning/join_costs.cpp planning/join_tree.cpp planning/optimize.cpp planning/row_estimates.cpp planning/share_joins.cpp
        planning/share_subplans.cpp planning/join_small_tables.cpp
        functions/listed_row_calls.cpp functions/row_functions.cpp functions/row_values.cpp
        functions/array_query.cpp functions/derived_aggregates.cpp planning/frame_joins.cpp binding/recursion.cpp functions/window_calls.cpp functions/window_frames.cpp
        functions/composed_functions.cpp functions/composed_times.cpp
    DEPENDS fs_engine_pipeline_operators
    PRIVATE_DEPENDS fs_engine_format nlohmann_json::nlohmann_json ${PG_QUERY_LIBRARY})
