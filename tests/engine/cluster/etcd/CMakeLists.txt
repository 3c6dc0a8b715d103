fs_add_test(tst_etcd_member SOURCES tst_etcd_member.cpp
    DEPENDS fs_engine_etcd fs_engine_env_real fs_engine_env_sim TIMEOUT 180)
