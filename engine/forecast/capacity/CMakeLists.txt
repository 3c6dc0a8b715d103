# Pure: capacity rules and their tuning, which control uses.
fs_add_module(engine_capacity
    SOURCES advice_client.cpp capacity_rule.cpp load_trace.cpp reactive_policy.cpp rule_blend.cpp
        tuned_rule.cpp
    DEPENDS fs_engine_model
    PRIVATE_DEPENDS fs_engine_format)
