# The long-horizon network: running it, and training it on traces.
fs_add_module(engine_predict_capacity
    SOURCES capacity_training.cpp torch_load_network.cpp
    DEPENDS fs_engine_predict_models
    PRIVATE_DEPENDS nlohmann_json::nlohmann_json)
