if(TARGET foreshard)
    fs_add_test(tst_flow SOURCES tst_flow.cpp
        DEPENDS fs_e2e_support fs_engine_archive fs_engine_control_core fs_engine_env_real
            fs_engine_node)
    add_dependencies(tst_flow foreshard)
endif()
