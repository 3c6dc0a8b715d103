fs_add_test(tst_edge_cores SOURCES tst_edge_cores.cpp DEPENDS fs_engine_edge)
fs_add_test(tst_table_clocks SOURCES tst_table_clocks.cpp
    DEPENDS fs_engine_edge fs_engine_archive fs_engine_sql fs_engine_broker_source)
fs_add_test(tst_batch_core SOURCES tst_batch_core.cpp DEPENDS fs_engine_edge)
fs_add_test(tst_edge_driver SOURCES tst_edge_driver.cpp DEPENDS fs_engine_edge fs_engine_env_sim)
fs_add_test(tst_edge_rest SOURCES tst_edge_rest.cpp DEPENDS fs_engine_edge fs_engine_env_sim)
fs_add_test(tst_edge_truncation SOURCES tst_edge_truncation.cpp DEPENDS fs_engine_edge fs_engine_env_sim)
fs_add_test(tst_backpressure SOURCES tst_backpressure.cpp DEPENDS fs_engine_edge fs_engine_env_sim)
# Brings a memcpy of its own, as the sanitizers do.
if(NOT FORESHARD_SANITIZE AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    fs_add_test(tst_record_copies ALONE SOURCES tst_record_copies.cpp
        DEPENDS fs_engine_edge fs_engine_env_zmq fs_engine_operator)
endif()
fs_add_test(tst_batch_pace SOURCES tst_batch_pace.cpp DEPENDS fs_engine_edge)
fs_add_test(tst_own_rows SOURCES tst_own_rows.cpp DEPENDS fs_engine_edge)
