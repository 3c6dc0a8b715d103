fs_add_module(engine_box SOURCES box_store.cpp box_opening.cpp box_core.cpp box_retention.cpp indexed_segment.cpp
        batch_survey.cpp box_catalog.cpp box_holds.cpp box_segments.cpp expired_rows.cpp frame_list.cpp frame_search.cpp segment_summary.cpp
    DEPENDS fs_engine_journal fs_engine_correlation)
