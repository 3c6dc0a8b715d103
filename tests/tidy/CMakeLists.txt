fs_add_test(tst_source_rules
    SOURCES tst_source_rules.cpp class_rules.cpp dependency_rules.cpp size_rules.cpp source_text.cpp
            text_rules.cpp message_rules.cpp engine_folders.cpp job_kind_rules.cpp
    DEPENDS Qt6::Core)
