# Pure: what a sender sends next, and what it sends again.
fs_add_module(engine_delivery SOURCES send_window.cpp delivery_core.cpp producer_core.cpp DEPENDS fs_engine_model)
