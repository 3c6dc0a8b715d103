fs_add_module(engine_node SOURCES node_driver.cpp output_core.cpp parked_shards.cpp shard_core.cpp shard_outputs.cpp shard_runner.cpp
        checkpoint_pack.cpp managed_state.cpp recent_messages.cpp shard_restore.cpp shard_seam.cpp
    DEPENDS fs_engine_delivery fs_engine_checkpoint fs_engine_operator fs_engine_compiled)
