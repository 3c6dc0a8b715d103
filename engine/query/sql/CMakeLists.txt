# The SQL compiler: parser, binder and planner.
find_library(PG_QUERY_LIBRARY pg_query REQUIRED)
fs_compile_quickly()
fs_add_module(engine_sql
    SOURCES bind_expression.cpp bind_from.cpp bind_query.cpp bind_sets.cpp bind_statement.cpp
        bind_type.cpp bind_where.cpp bind_windows.cpp branch.cpp build_stages.cpp catalog.cpp
        change_rules.cpp choose_join.cpp choose_operators.cpp clock_filter.cpp collecting_calls.cpp
        compile.cpp compile_query.cpp decorrelate.cpp follow_clock.cpp job_zone.cpp
        dialect.cpp explain.cpp fuse_stages.cpp graph.cpp grouping_sets.cpp needed_columns.cpp
        order_joins.cpp problem.cpp push_filters.cpp query_calls.cpp relation.cpp sql_function.cpp
        subquery.cpp supported_syntax.cpp syntax.cpp table_definition.cpp terms.cpp timeline.cpp
        parameter_types.cpp tokens.cpp
        bind_call.cpp dialect_warnings.cpp postgres_aggregates.cpp postgres_calls.cpp
        postgres_casts.cpp postgres_times.cpp
        bind_nested.cpp nested_types.cpp postgres_arrays.cpp
        foreign_calls.cpp foreign_comparisons.cpp place_functions.cpp
        flat_rows.cpp join_costs.cpp join_tree.cpp optimize.cpp row_estimates.cpp share_joins.cpp
        share_subplans.cpp join_small_tables.cpp
        listed_row_calls.cpp row_functions.cpp row_values.cpp
        array_query.cpp derived_aggregates.cpp frame_joins.cpp recursion.cpp window_calls.cpp window_frames.cpp
        composed_functions.cpp composed_times.cpp
    DEPENDS fs_engine_pipeline_operators
    PRIVATE_DEPENDS fs_engine_format nlohmann_json::nlohmann_json ${PG_QUERY_LIBRARY})
