fs_add_module(engine_correlation
    SOURCES bloom_filter.cpp offset_set.cpp reassembler.cpp segment_index.cpp
    DEPENDS fs_engine_wire
    PRIVATE_DEPENDS ${ROARING_LIBRARY})
