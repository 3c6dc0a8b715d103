fs_add_test(tst_column_expression
    SOURCES tst_column_expression.cpp random_sql.cpp
    DEPENDS fs_engine_expression)
