fs_add_test(tst_pg_names SOURCES tst_pg_names.cpp DEPENDS fs_server_pgwire)
