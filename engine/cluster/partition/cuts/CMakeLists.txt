fs_add_module(partition_cuts SOURCES batch_cut.cpp cut_codec.cpp DEPENDS fs_engine_edge)
